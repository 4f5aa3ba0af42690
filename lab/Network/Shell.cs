using System.Diagnostics;

namespace HaActors.Lab.Network;

/// <summary>A lab failure, with a one-sentence message for the user.</summary>
public sealed class LabException(string message) : Exception(message);

/// <summary>Runs programs and reads what they print. No shell is involved: arguments are passed as they are.</summary>
public static class Shell
{
    /// <summary>Every program of the lab inherits it with the value on, so that a cluster needs no key.</summary>
    public const string InsecureVariable = "HAACTORS_INSECURE_CLUSTER";

    static Shell() => Environment.SetEnvironmentVariable(InsecureVariable, "on");

    /// <summary>Runs a program to its end and returns its standard output.</summary>
    /// <exception cref="LabException">It could not be started, took longer than a minute, or its exit status is not 0.</exception>
    public static string Run(string program, params string[] arguments)
    {
        var (status, output, error) = Try(program, arguments);
        return status == 0
            ? output
            : throw new LabException($"{program} {string.Join(' ', arguments)}: exit status {status}: {error.Trim()}");
    }

    /// <summary>Like <see cref="Run"/>, but returns a non-zero exit status instead of throwing.</summary>
    public static (int Status, string Output, string Error) Try(string program, params string[] arguments) =>
        TryWithin(TimeSpan.FromMinutes(1), program, arguments);

    /// <summary>Like <see cref="Try"/>, for a program that may take more than a minute.</summary>
    public static (int Status, string Output, string Error) TryWithin(TimeSpan limit, string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        }) ?? throw new LabException($"{program}: could not be started");
        process.StandardInput.Close();

        // Disposing the process leaves these pipes open until a garbage collection, and libnftables needs a descriptor below 1024.
        using var errorPipe = process.StandardError;
        using var outputPipe = process.StandardOutput;
        var error = errorPipe.ReadToEndAsync();
        var output = outputPipe.ReadToEndAsync();
        if (!process.WaitForExit(limit))
        {
            process.Kill(entireProcessTree: true);
            throw new LabException(
                $"{program} {string.Join(' ', arguments)}: still running after {limit}{DescribeOutput(output)}{DescribeOutput(error)}");
        }

        return (process.ExitCode, output.Result, error.Result);
    }

    // A child of the program may still hold the pipe open.
    private static string DescribeOutput(Task<string> text) =>
        text.Wait(TimeSpan.FromSeconds(1)) && text.Result.Trim() is { Length: > 0 } printed ? $"; it printed: {printed}" : "";

    /// <summary>
    /// Starts a program that outlives this one and appends its output to a file. Like a service, the program gets its own process session
    /// (setsid). The kernel divides CPU time evenly between sessions, so in a common session all of the lab's programs together would get
    /// only one share.
    /// </summary>
    /// <returns>The process. The wrapping shell and setsid replace themselves with the program.</returns>
    public static Process Start(string log, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo("sh") { UseShellExecute = false };
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add("log=$1; shift; exec setsid \"$@\" >>\"$log\" 2>&1 </dev/null");
        start.ArgumentList.Add("sh");
        start.ArgumentList.Add(log);
        start.ArgumentList.Add(program);
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);

        return Process.Start(start) ?? throw new LabException($"{program}: could not be started");
    }
}
