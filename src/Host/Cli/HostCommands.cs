using System.CommandLine;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Admin.Management;
using HaActors.Host.Cli.Joining;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Common;
using HaActors.Host.Lifecycle;
using HaActors.Host.Manual;
using HaActors.Host.Preflight;
using HaActors.Import;

namespace HaActors.Host.Cli;

/// <summary>The command line of <c>haactors</c>.</summary>
internal static class HostCommands
{
    private const string ExitStatusHelp =
        "Exit status: 0 success, 1 invalid configuration (one error per line on stderr), 2 usage error, 3 start failed (port in use, "
            + "interface or privilege missing), 4 internal error, 5 output could not be written, 6 removed from the cluster. "
            + "A command for the running node exits with 1 if it fails, and with 3 if no node is reachable.";

    public static int Run(string[] args, TextWriter output, TextWriter errors)
    {
        try
        {
            return Invoke(args, output, errors);
        }
        catch (IOException e)
        {
            CrashReport.PrintError($"cannot write the output: {e.Message}", errors);
            return ExitStatus.OutputFailed;
        }
    }

    private static int Invoke(string[] args, TextWriter output, TextWriter errors)
    {
        if (PbmShortcut.Matches(args))
            return PbmShortcut.Run(args, errors);

        var root = CreateRootCommand(output, errors);
        if (args is ["--help" or "-h" or "-?" or "help"])
        {
            CommandOverview.Print(root, ExitStatusHelp, output);
            return ExitStatus.Success;
        }

        var parsed = root.Parse(args is ["help", var name] ? [name, "--help"] : args);
        if (parsed.Errors.Count == 0)
        {
            return parsed.Invoke(
                new InvocationConfiguration
                {
                    Output = output,
                    Error = errors,
                    EnableDefaultExceptionHandler = false,
                    ProcessTerminationTimeout = null,
                });
        }

        string[] messages = ForeignCommands.FindHint(parsed) is { } hint ? [hint] : [.. parsed.Errors.Select(error => error.Message)];
        foreach (var message in messages)
            errors.WriteLine(message);
        errors.WriteLine("haactors --help shows the usage.");
        return ExitStatus.Usage;
    }

    public static RootCommand CreateRootCommand(TextWriter output, TextWriter errors)
    {
        var root = new RootCommand(
            "A high-availability load balancer with virtual IP failover, health checks, and TCP and HTTP proxying.");
        root.Add(CreateCommand("node", "Runs this machine's node in the foreground. Logs go to stdout. SIGTERM and SIGINT stop it "
            + "gracefully; a second signal stops it immediately. For node show, node drain and the others, see haactors help node.",
            file => NodeCommand.Run(ConfigSource.FromFile(file), errors)));
        root.Add(CreateCheckCommand(output, errors));
        root.Add(CreateCommand("expand", "Prints the frontends and backends of a file, including those that its sites generate.",
            file => ExpandCommand.Run(file, output, errors)));
        root.Add(PbmShortcut.Create("status", "Lists the problems of the running cluster.", ["status"], errors));
        root.Add(PbmShortcut.Create("top", "Shows servers, VIPs and nodes live.", ["top"], errors));
        root.Add(PbmShortcut.Create("reload", "Makes the running node read its configuration again.", ["config", "reload"], errors));
        root.Add(UpgradeCommand.Create(output, errors));
        root.Add(UpgradeTrialCommand.Create(output, errors));
        root.Add(ExplainCommand.Create(output, errors));
        root.Add(CreateClusterKeyCommand(output, errors));
        var stop = new Argument<string[]>("COMMAND")
        {
            Description = "The command that stops the running node, with its arguments.",
            Arity = ArgumentArity.OneOrMore,
        };
        var handOver = CreateCommand("hand-over",
            "Stops a node whose older version is incompatible with the cluster, and preserves its connections until COMMAND exits.",
            (file, parsed) => HandOverCommand.Run(file, parsed.GetRequiredValue(stop), errors));
        handOver.Add(stop);
        root.Add(handOver);
        root.Add(ProxyCommand.Create(output, errors));
        root.Add(InitCommand.Create(Console.IsInputRedirected ? null : Console.In, output, errors));
        var cluster = new ClusterCommands(output, errors);
        root.Add(cluster.CreateInvite());
        root.Add(cluster.CreateJoin());
        root.Add(cluster.CreateLeave());
        root.Add(cluster.CreateEdit());
        root.Add(CreateImportCommand(output, errors));
        var backups = new BackupCommands(Interfaces.ReadLocal, output, errors);
        root.Add(backups.CreateBackup());
        root.Add(backups.CreateRestore());
        root.Add(new ReportCommand(Interfaces.ReadLocal, ReportCommand.RunInstalledAsync, output, errors).Create());
        var version = new Command("version", "Shows the versions of this program, its runtime and its libraries.");
        version.SetAction(_ =>
        {
            foreach (var line in VersionInfo.GetLines())
                output.WriteLine(line);
            return ExitStatus.Success;
        });
        root.Add(version);
        var pbmCommands = new Command(PbmProtocol.CommandTable.Subcommand) { Hidden = true };
        pbmCommands.SetAction(_ => output.WriteLine(PbmProtocol.CommandTable.Format(PbmServer.HelpOf(Palettes.All))));
        root.Add(pbmCommands);
        root.Options.OfType<VersionOption>().Single().Action = version.Action;
        return root;
    }

    private static Command CreateCheckCommand(TextWriter output, TextWriter errors)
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
        var file = new Argument<string?>("FILE") { Description = "The same as --config FILE.", Arity = ArgumentArity.ZeroOrOne };
        var check = CreateCommand("check", "Validates a configuration and reports all errors.", (config, parsed) => parsed.GetValue(offline)
            ? CheckCommand.RunOffline(parsed.GetValue(file) ?? config, output, errors, parsed.GetValue(since))
            : CheckCommand.Run(
                parsed.GetValue(file) ?? config, Interfaces.ReadLocal(), output, errors, parsed.GetValue(state), KernelCheck.Run,
                parsed.GetValue(since)));
        check.Add(state);
        check.Add(offline);
        check.Add(since);
        check.Add(file);
        check.Validators.Add(parsed =>
        {
            if (parsed.GetValue(file) is ['-', ..] option)
                parsed.AddError($"Unrecognized command or argument '{option}'.");
            else if (parsed.GetValue(file) is not null && parsed.GetResult("--config") is { Tokens.Count: > 0 })
                parsed.AddError("Give the file either by position or with --config.");
        });
        return check;
    }

    private static Command CreateClusterKeyCommand(TextWriter output, TextWriter errors)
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

    private static Command CreateImportCommand(TextWriter output, TextWriter errors)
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
        var command = new Command(
            "import",
            "Converts keepalived, HAProxy and hfm files to one configuration on stdout. Settings that cannot be imported are reported on "
                + "stderr as FILE:LINE: MESSAGE.")
        {
            keepalived, haproxy, hfm, strict,
        };
        command.SetAction(parsed => RunImport(
            new ImportOptions(
                parsed.GetValue(keepalived), [.. parsed.GetValue(haproxy) ?? []], parsed.GetValue(hfm), parsed.GetValue(strict)),
            output, errors, Interfaces.ReadLocal()));
        return command;

        static Option<string?> From(string name, string description) => new(name) { Description = description, HelpName = "FILE" };
    }

    private static int RunImport(ImportOptions options, TextWriter output, TextWriter errors, Interfaces interfaces)
    {
        if (options is { Keepalived: null, Haproxy: [], Hfm: null })
        {
            errors.WriteLine("import needs at least one of --keepalived FILE, --haproxy FILE, --hfm FILE");
            return ExitStatus.Usage;
        }

        return ImportCommand.Run(options, output, errors, interfaces) ? ExitStatus.Success : ExitStatus.BadConfiguration;
    }

    private static Command CreateCommand(string name, string description, Func<string, int> run) =>
        CreateCommand(name, description, (file, _) => run(file));

    private static Command CreateCommand(string name, string description, Func<string, ParseResult, int> run)
    {
        var config = CommonOptions.CreateConfig();
        var command = new Command(name, description) { config };
        command.SetAction(parsed => run(parsed.GetValue(config)!, parsed));
        return command;
    }
}
