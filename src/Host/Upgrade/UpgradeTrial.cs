using HaActors.Host.Common;
using HaActors.Net.Native;
using HaActors.Net.Upgrade;

namespace HaActors.Host.Upgrade;

/// <summary>Runs the new program as a child, to find out whether it can replace this one.</summary>
internal static class UpgradeTrial
{
    /// <summary>The hidden subcommand that the new program runs. It takes the handoff's format, then the options of the node.</summary>
    public const string Subcommand = "upgrade-trial";

    /// <summary>The line with which the subcommand reports success.</summary>
    public const string Success = "ready to take over";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <returns>Null on success, otherwise the reason.</returns>
    public static async Task<string?> RunAsync(string[] program)
    {
        try
        {
            string[] command = [.. program, Subcommand, NodeHandoff.Formats, .. OwnProgram.Arguments[1..]];
            var (status, output) = await ProgramSwitch.TryAsync(command, Timeout);
            if (status == ExitStatus.Success && output.Split('\n').Contains(Success))
                return null;
            return $"{program[^1]} cannot take over (exit status {status}):\n{output.Trim()}";
        }
        catch (LinuxException e)
        {
            return $"the node cannot run the new program: {e.Message}";
        }
        catch (OperationCanceledException)
        {
            return $"{program[^1]} did not finish its trial within {Timeout.TotalSeconds:0} s";
        }
    }
}
