using HaActors.Host.Common;
using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Upgrade;

namespace HaActors.Host.Upgrade;

/// <summary>The outcome of an <see cref="UpgradeTrial"/>.</summary>
/// <param name="Failure">Null on success.</param>
/// <param name="Program">The program's <see cref="OwnProgram.Description"/>; null after a failure.</param>
internal sealed record TrialResult(string? Failure, string? Program = null)
{
    /// <summary>True if the program has rejected the configuration or its own files, so that a restart is no remedy.</summary>
    public bool IsRejected { get; init; }
}

/// <summary>Runs the new program as a child, to find out whether it can replace this one.</summary>
internal static class UpgradeTrial
{
    /// <summary>The hidden subcommand that the new program runs. It takes the handoff's format, then the options of the node.</summary>
    public const string Subcommand = "upgrade-trial";

    /// <summary>The line with which the subcommand reports success.</summary>
    public const string Success = "ready to take over";

    /// <summary>Begins the line with which the subcommand describes its program.</summary>
    public const string ProgramPrefix = "program: ";

    /// <summary>Begins the line with which the subcommand reports that only a restart can start its program.</summary>
    public const string OtherFormatPrefix = "the node passes on its state in format ";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public static async Task<TrialResult> RunAsync(string[] program)
    {
        try
        {
            string[] command = [.. program, Subcommand, NodeHandoff.Formats, .. OwnProgram.Arguments[1..]];
            var (status, output) = await ProgramSwitch.TryAsync(command, Timeout);
            var lines = output.Split('\n');
            var described = lines.FirstOrDefault(line => line.StartsWith(ProgramPrefix, StringComparison.Ordinal));
            if (status == ExitStatus.Success && lines.Contains(Success))
                return Accept(program[^1], described?[ProgramPrefix.Length..]);
            return new($"{program[^1]} cannot take over (exit status {status}):\n{output.Trim()}")
            {
                IsRejected = !output.Contains(OtherFormatPrefix, StringComparison.Ordinal),
            };
        }
        catch (LinuxException e)
        {
            return new($"the node cannot run the new program: {e.Message}");
        }
        catch (OperationCanceledException)
        {
            return new($"{program[^1]} did not finish its trial within {Timeout.TotalSeconds:0} s");
        }
    }

    /// <param name="description">Null from a release that is too old to describe itself.</param>
    private static TrialResult Accept(string path, string? description) =>
        description is null || UnsupportedReleases.Contains(description.Split(' ').ElementAtOrDefault(1))
            ? new(NodeHandoff.DescribeTooOld(path))
            : new(null, description);
}
