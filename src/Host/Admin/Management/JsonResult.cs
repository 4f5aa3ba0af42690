using System.Text.Json.Serialization;
using HaActors.Host.Admin.Commands;

namespace HaActors.Host.Admin.Management;

/// <summary>
/// The output of <c>-o json</c> for a command that returns a message rather than a table. The property names are used as keys in the JSON
/// output.
/// </summary>
internal sealed record JsonResult(bool Ok, string Message, IReadOnlyList<string> Unreached)
{
    /// <inheritdoc cref="CommandResult.Differs"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Differs { get; init; }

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

        // Replace progress messages with empty lines. pbm does not print empty lines, but receiving them keeps it from timing out while it
        // waits for the first response.
        var result = await command.InvokeAsync(run with { Progress = _ => run.Progress("") });
        // Send the JSON as a progress line, so that pbm writes it to standard output even if the command failed.
        var json = new JsonResult(result.Ok, result.Text, result.Unreached) { Differs = result.Differs };
        run.Progress(Rows.FormatRow(json, RowFormat.Json));
        return result.Ok ? result with { Text = "" } : result;
    }
}
