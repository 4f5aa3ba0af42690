using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using HaActors.Host.Common;

namespace HaActors.Host.Cli;

/// <summary>A subcommand that runs a <c>pbm</c> command on the local node, and returns its exit status.</summary>
internal static class PbmShortcut
{
    public static Command Create(string name, string description, string[] words, TextWriter errors)
    {
        var switches = new Argument<string[]>("SWITCH") { Description = "Passed on to pbm.", Arity = ArgumentArity.ZeroOrMore };
        var command = new Command(name, $"{description} The same as pbm {string.Join(' ', words)}.") { switches };
        command.SetAction(parsed => Run([.. words, .. parsed.GetValue(switches) ?? []], errors));
        return command;
    }

    private static int Run(string[] arguments, TextWriter errors)
    {
        try
        {
            using var process = Process.Start(
                FindProgram("pbm") ?? throw new Win32Exception("it is neither beside haactors nor in PATH"), arguments);
            process.WaitForExit();
            return process.ExitCode;
        }
        catch (Win32Exception error)
        {
            errors.WriteLine($"haactors: cannot run pbm: {error.Message}");
            return ExitStatus.StartFailed;
        }
    }

    /// <summary>Searches beside haactors and in PATH. Process.Start would also search the working directory.</summary>
    public static string? FindProgram(string name)
    {
        var own = AppContext.BaseDirectory;
        string[] folders = [own, Path.Combine(own, "..", name), .. Environment.GetEnvironmentVariable("PATH")?.Split(':') ?? []];
        return folders.Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
    }
}
