using System.CommandLine;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Import;

namespace HaActors.Host.Cli;

/// <summary>The command lines of the commands that run, read or write a configuration on this machine.</summary>
internal sealed class LocalCommands(TextWriter output, TextWriter errors)
{
    public Command CreateRun() => CreateWithFile(
        "run",
        "Runs this machine's node in the foreground. Logs go to stdout. SIGTERM and SIGINT stop it gracefully; a second signal stops it "
            + "immediately. haactors node --config FILE does the same.",
        (file, _) => NodeCommand.Run(ConfigSource.FromFile(file), errors));

    public Command CreateExpand() => CreateWithFile(
        "expand",
        "Prints the frontends and backends of a file, including those that its sites generate.",
        (file, _) => ExpandCommand.Run(file, output, errors));

    public Command CreateCheck()
    {
        var state = CommonOptions.CreateState();
        var offline = new Option<bool>("--offline")
        {
            Description = "Check a file for another machine. Skips and lists what depends on the machine, such as missing certificates.",
        };
        var since = new Option<string>("--since")
        {
            Description = "List the changes since this release that affect the file. This is the default while its node runs that release.",
        }.AcceptOnlyFromAmong(ReleaseChanges.Releases);
        var check = CreateWithFile("check", "Validates a configuration and reports all errors.", (file, parsed) => parsed.GetValue(offline)
            ? CheckCommand.RunOffline(file, output, errors, parsed.GetValue(since))
            : CheckCommand.Run(
                file, Interfaces.ReadLocal(), output, errors, parsed.GetValue(state), KernelCheck.Run, parsed.GetValue(since)));
        since.HelpName = "RELEASE";
        check.Add(state);
        check.Add(offline);
        check.Add(since);
        return check;
    }

    public Command CreateHandOver()
    {
        var config = CommonOptions.CreateConfig();
        var stop = new Argument<string[]>("COMMAND")
        {
            Description = "The command that stops the running node, with its arguments.",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command(
            "hand-over",
            "Stops a node whose older version is incompatible with the cluster, and preserves its connections until COMMAND exits.")
        {
            config, stop,
        };
        command.SetAction(parsed => HandOverCommand.Run(parsed.GetRequiredValue(config), parsed.GetRequiredValue(stop), errors));
        return command;
    }

    public Command CreateClusterKey()
    {
        var file = new Argument<string>("FILE")
        {
            Description = "Path of the key file to create.",
            DefaultValueFactory = _ => ClusterKeyCommand.DefaultFile,
        };
        var command = new Command("cluster-key",
            "Generates a cluster key: only nodes that have it can join. Run once, then copy the file to every node.") { file };
        command.SetAction(parsed => ClusterKeyCommand.Run(parsed.GetValue(file)!, output, errors));
        return command;
    }

    public Command CreateImport()
    {
        var keepalived = From("--keepalived", "keepalived.conf: VRRP instances, scripts, virtual servers.");
        var haproxy = new Option<string[]>("--haproxy")
        {
            Description = "haproxy.cfg, or a folder of *.cfg files. Repeat the option as you do HAProxy's -f.",
            HelpName = "PATH",
            AllowMultipleArgumentsPerToken = true,
        };
        var strict = new Option<bool>("--strict") { Description = "Exit with status 1 if a warning changes behaviour." };
        var hfm = From("--hfm", "hfm.conf: tests and the commands that follow a change.");
        var home = new Option<string?>("--home")
        {
            Description = "The host name of keepalived's MASTER, if the file is that of its BACKUP. The VIPs return to that node.",
            HelpName = "NAME",
        };
        var install = new Option<bool>("--install")
        {
            Description = "Write and check the node's file instead of printing it, and show the next commands. Nothing is started.",
        };
        var (config, state) = (CommonOptions.CreateConfig(), CommonOptions.CreateState());
        var command = new Command(
            "import",
            "Converts keepalived, HAProxy and hfm files to one configuration on stdout. Settings that cannot be imported are reported on "
                + "stderr as FILE:LINE: MESSAGE.")
        {
            keepalived, haproxy, hfm, home, strict, install, config, state,
        };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(home) is { } name && !Names.IsNodeName(name))
                parsed.AddError($"--home {name}: {Names.NodeRule}");
            else if (parsed.GetValue(home) is not null && parsed.GetValue(keepalived) is null)
                parsed.AddError("--home needs --keepalived.");
            else if (!parsed.GetValue(install) && (parsed.GetResult(config)?.Tokens.Count ?? 0) > 0)
                parsed.AddError("--config needs --install.");
        });
        command.SetAction(parsed => RunImport(
            new ImportOptions(
                parsed.GetValue(keepalived), [.. parsed.GetValue(haproxy) ?? []], parsed.GetValue(hfm), parsed.GetValue(strict))
            {
                Home = parsed.GetValue(home),
            },
            parsed.GetValue(install) ? new(parsed.GetRequiredValue(config), parsed.GetRequiredValue(state), output, errors) : null));
        return command;

        static Option<string?> From(string name, string description) => new(name) { Description = description, HelpName = "FILE" };
    }

    private int RunImport(ImportOptions options, ImportInstaller? installer)
    {
        if (options is { Keepalived: null, Haproxy: [], Hfm: null })
        {
            errors.WriteLine("import needs at least one of --keepalived FILE, --haproxy FILE, --hfm FILE");
            return ExitStatus.Usage;
        }

        var interfaces = Interfaces.ReadLocal();
        if (installer is not null)
            return installer.Run(options, interfaces, KernelCheck.Run);
        return ImportCommand.Run(options, output, errors, interfaces) ? ExitStatus.Success : ExitStatus.BadConfiguration;
    }

    private static Command CreateWithFile(string name, string description, Func<string, ParseResult, int> run)
    {
        var config = CommonOptions.CreateConfig();
        var file = new Argument<string?>("FILE") { Description = "The same as --config FILE.", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command(name, description) { file, config };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(file) is not null && parsed.GetResult(config) is { Tokens.Count: > 0 })
                parsed.AddError("Give the file either by position or with --config.");
        });
        command.SetAction(parsed => run(parsed.GetValue(file) ?? parsed.GetRequiredValue(config), parsed));
        return command;
    }
}
