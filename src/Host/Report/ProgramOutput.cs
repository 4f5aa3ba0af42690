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
        using var process = new Process();
        process.StartInfo = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            process.Start();
            var text = process.StandardOutput.ReadToEndAsync(timeout.Token);
            var errors = process.StandardError.ReadToEndAsync(timeout.Token);
            await process.WaitForExitAsync(timeout.Token);
            return new ProgramOutput(process.ExitCode, await text, await errors);
        }
        catch (Win32Exception e)
        {
            return new ProgramOutput(null, "", e.Message);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            return new ProgramOutput(null, "", $"{Path.GetFileName(command[0])} did not finish within {Timeout.TotalSeconds} s");
        }
    }
}
