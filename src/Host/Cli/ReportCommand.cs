using System.CommandLine;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Host.Report;
using HaActors.Host.Revisions;
using HaActors.Net.Native;

namespace HaActors.Host.Cli;

/// <summary><c>haactors report</c>: writes an archive for a bug report.</summary>
/// <param name="run">Runs a program, given by its name and arguments.</param>
internal sealed class ReportCommand(
    Func<Interfaces> interfaces, Func<string[], Task<ProgramOutput>> run, TextWriter output, TextWriter errors)
{
    public Command Create()
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "The archive to write (tar.gz). Default: haactors-report-HOST-TIME.tar.gz.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var config = CommonOptions.CreateConfig();
        var state = CommonOptions.CreateState();
        var command = new Command("report", "Saves the configuration, status, events, metrics and log for a bug report, without secrets.")
        {
            file, config, state,
        };
        command.SetAction(parsed =>
            RunAsync(parsed.GetValue(file), parsed.GetRequiredValue(config), parsed.GetRequiredValue(state)).GetAwaiter().GetResult());
        return command;
    }

    public static Task<ProgramOutput> RunInstalledAsync(string[] command) => InstalledPrograms.Find(command[0]) is { } program
        ? ProgramOutput.RunAsync([program, .. command[1..]])
        : Task.FromResult(new ProgramOutput(null, "", $"{command[0]} is not installed"));

    private async Task<int> RunAsync(string? file, string config, string state)
    {
        var now = DateTimeOffset.UtcNow;
        var name = $"haactors-report-{Environment.MachineName}-{now:yyyyMMdd-HHmmss}";
        file ??= $"{name}.tar.gz";
        try
        {
            if (Path.Exists(file))
                throw new IOException($"{file} exists; choose another name");
            var report = await CollectAsync(config, state);
            AtomicFile.WritePrivate(Path.GetFullPath(file), report.Encode(name, now));
            foreach (var omission in report.Omissions)
                errors.WriteLine($"not collected: {omission}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            errors.WriteLine($"haactors: no report was written: {e.Message}");
            return ExitStatus.OutputFailed;
        }

        output.WriteLine($"Saved the report to {file}. Secrets are hidden, but host names and addresses are not.");
        output.WriteLine($"Read it before you publish it: tar -xzOf {file} | less");
        return ExitStatus.Success;
    }

    private async Task<ReportCollector> CollectAsync(string config, string state)
    {
        var reader = new HaConfigReader(interfaces(), Environment.MachineName);
        using var variables = ServiceEnvironment.Borrow(config, errors);
        using var loader = NodeLoader.CreateReadOnly(config, state);
        var read = loader.Load(reader);
        // A file with an error elsewhere still tells where the running node listens.
        var machine = read.Settings ?? reader.ReadMachine(read.Own);
        using var check = new StringWriter();
        CheckCommand.Run(config, interfaces(), check, check, state, KernelCheck.Run);

        var report = new ReportCollector(new ReportRedactor(read.Written, machine?.Cluster.Key is { } key ? [key.File] : []), run);
        report.AddConfiguration(read, check.ToString());
        await report.AddNodeAsync(machine?.Admin);
        await report.AddMachineAsync();
        await report.AddLogAsync(read.Settings);
        return report;
    }
}
