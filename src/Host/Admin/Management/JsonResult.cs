using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using HaActors.Host.Commands;

namespace HaActors.Host.Admin.Management;

/// <summary>
/// The output of <c>-o json</c> for a command that returns a message rather than a table. The property names are used as keys in the JSON
/// output.
/// </summary>
internal sealed record JsonResult(bool Ok, string Message, IReadOnlyList<string> Unreached)
{
    private const string NotePrefix = "note: ";

    /// <inheritdoc cref="CommandResult.Differs"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Differs { get; init; }

    /// <summary>Null unless the command is one that rolls back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? RolledBack { get; init; }

    /// <summary>The notes and warnings of a <c>config</c> command. Null for other commands.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <inheritdoc cref="CommandResult.Changes"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Changes { get; init; }

    /// <inheritdoc cref="CommandResult.Removed"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Removed { get; init; }

    /// <inheritdoc cref="CommandResult.NeedsRestart"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? NeedsRestart { get; init; }

    /// <inheritdoc cref="CommandResult.Verdict"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Verdict { get; init; }

    /// <inheritdoc cref="CommandResult.Canary"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CanaryReport? Canary { get; init; }

    /// <summary>Adds the <c>-o</c> switch to a command that does not have it yet.</summary>
    public static PbmCommand AddTo(PbmCommand command) => command.Arguments.Any(argument => argument.Switches.Contains("-o"))
        ? command
        : command with { Arguments = [.. command.Arguments, Argument.Output], Handler = run => RunAsync(command, run) };

    private static async Task<CommandResult> RunAsync(PbmCommand command, Invocation run)
    {
        if (run.Output == "table")
            return await command.Handler(run);
        if (run.Output != "json")
            return new CommandResult(false, $"-o {run.Output}: must be table, wide or json");

        var isConfig = command.Palette == "config";
        var notes = new ConcurrentQueue<string>();
        var result = await command.InvokeAsync(run with { Progress = Report });
        // Send the JSON as a progress line, so that pbm writes it to standard output even if the command failed.
        var json = new JsonResult(result.Ok, result.Text, result.Unreached)
        {
            Differs = result.Differs,
            RolledBack = isConfig && command.Name is "apply" or "rollback" or "resolve" ? result.IsRolledBack : null,
            Warnings = isConfig ? [.. notes.Concat(result.Warning?.Split('\n') ?? [])] : null,
            Changes = result.Changes,
            Verdict = result.Verdict,
            Canary = result.Canary,
            Removed = result.Removed,
            NeedsRestart = result.NeedsRestart,
        };
        run.Progress(Rows.FormatRow(json, RowFormat.Json));
        return result.Ok ? result with { Text = "" } : result;

        // Replace progress messages with empty lines. pbm does not print empty lines, but receiving them keeps it from timing out while it
        // waits for the first response.
        void Report(string line)
        {
            if (isConfig && line.StartsWith(NotePrefix, StringComparison.Ordinal))
                notes.Enqueue(line);
            run.Progress("");
        }
    }
}
