using System.CommandLine;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Proxy;
using HaActors.Proxy.Scripts;

namespace HaActors.Host.Cli;

/// <summary><c>haactors script test</c>: runs the examples of a file's scripts in this process.</summary>
internal sealed class ScriptCommand(TextWriter output, TextWriter errors)
{
    public Command Create()
    {
        var only = new Option<string>("--script") { Description = "Test only this entry of ha.scripts.", HelpName = "NAME" };
        var test = LocalCommands.CreateWithFile(
            "test",
            "Runs the examples of the scripts in a configuration file, without a node. The exit status is 1 if one fails.",
            (file, parsed) => Test(file, parsed.GetValue(only)));
        test.Add(only);
        return new Command("script", "Tests traffic scripts.") { test };
    }

    public int Test(string file, string? only)
    {
        using var variables = ServiceEnvironment.Borrow(file, errors);
        var read = new HaConfigReader(Interfaces.None, hostName: "") { IsOffline = true }.ReadFile(file, revision: 1);
        if (read.Settings is null)
            return Fail(read.Errors.Select(error => $"{error}"));
        var scripts = read.Settings.Services.Scripts.RemoveAll(entry => only is not null && entry.Script.Name != only);
        if (scripts.IsEmpty)
            return Fail([$"{file} has no {(only is null ? "entry in ha.scripts" : $"ha.scripts.{only}")}"]);
        if (!ScriptCompiler.IsAvailable)
            return Fail([$"ha.scripts: {ScriptCompiler.MissingLibrary}"]);

        // The file may be meant for another machine, but the examples need the files of their scripts.
        var missing = (from entry in scripts
                       from value in read.Written
                       where value.Path.StartsWith($"ha.scripts.{entry.Script.Name}.", StringComparison.Ordinal)
                       from skipped in read.SkippedFiles
                       where skipped.StartsWith($"{value.Value}:", StringComparison.Ordinal)
                       select $"{value.Path}: {skipped}").ToList();
        if (missing.Count > 0)
            return Fail(missing);

        var results = DataPlane.TestScripts(scripts);
        foreach (var result in results.Where(each => each.HasPassed))
            output.WriteLine($"ok {result.Script} {result.Example}");
        foreach (var entry in scripts.Where(each => each.Examples.IsEmpty))
            errors.WriteLine($"note: ha.scripts.{entry.Script.Name} has no examples");
        var failures = results.Where(each => !each.HasPassed).Select(each => each.DescribeFailure()).ToList();
        failures.ForEach(errors.WriteLine);
        output.WriteLine($"{results.Length - failures.Count} passed, {failures.Count} failed");
        return failures.Count == 0 ? ExitStatus.Success : ExitStatus.BadConfiguration;
    }

    private int Fail(IEnumerable<string> messages)
    {
        foreach (var message in messages)
            errors.WriteLine(message);
        return ExitStatus.BadConfiguration;
    }
}
