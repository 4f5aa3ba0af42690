using System.ComponentModel;
using System.Diagnostics;

namespace HaActors.Host.Report;

/// <summary>The result of a program that supplies a part of a report.</summary>
/// <param name="Status">Null if the program did not start or did not finish.</param>
/// <param name="Errors">Its standard error, or the reason why it has no status.</param>
internal sealed record ProgramOutput(int? Status, string Text, string Errors)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <param name="command">The absolute path of the program, and its arguments.</param>
    public static async Task<ProgramOutput> RunAsync(string[] command)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            var output = await Process.RunAndCaptureTextAsync(command[0], command[1..], timeout.Token);
            timeout.Token.ThrowIfCancellationRequested();
            return new ProgramOutput(output.ExitStatus.ExitCode, output.StandardOutput, output.StandardError);
        }
        catch (Win32Exception e)
        {
            return new ProgramOutput(null, "", e.Message);
        }
        catch (OperationCanceledException)
        {
            return new ProgramOutput(null, "", $"{Path.GetFileName(command[0])} did not finish within {Timeout.TotalSeconds} s");
        }
    }
}
