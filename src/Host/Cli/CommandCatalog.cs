using System.CommandLine;
using HaActors.Config.Values;
using HaActors.Host.Cli.Joining;
using HaActors.Host.Cli.Remote;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Manual;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli;

/// <summary>A first word of the command line: a command, or a group of commands.</summary>
/// <param name="Everyday">Its lines on the first screen of the help, each as "USAGE: SUMMARY".</param>
internal sealed record CatalogEntry(string Word, Func<Command> Create, params string[] Everyday);

/// <summary>The commands for one task.</summary>
internal sealed record CatalogSection(string Title, params CatalogEntry[] Entries)
{
    /// <summary>True if help and completion omit the section.</summary>
    public bool IsHidden { get; init; }
}

/// <summary>
/// The command table of <c>haactors</c>. The parser, the help, suggestions, completion, the reference and the man page are made from it.
/// A group takes its commands from <see cref="Admin.Management.Palettes"/>, which the node serves.
/// </summary>
/// <param name="address">The node to manage, or null for the local one.</param>
internal sealed class CommandCatalog(TextWriter output, TextWriter errors, string? address = null)
{
    private readonly LocalCommands _local = new(output, errors);
    private readonly ProgramCommands _program = new(output);
    private readonly RemoteCommands _node = new(new TargetNode(address, output, errors));

    /// <summary>A table for describing the commands.</summary>
    public static CommandCatalog Silent => new(TextWriter.Null, TextWriter.Null);

    public CatalogSection[] Sections =>
    [
        new(
            "Set up",
            new("proxy", () => ProxyCommand.Create(output, errors), "proxy: Runs a load balancer without a configuration file"),
            new("init", () => InitCommand.Create(Keyboard, output, errors), "init: Writes a first configuration"),
            new("import", () => new ImportCommandLine(output, errors).Create(), "import: Converts keepalived, HAProxy and hfm files"),
            new("run", () => _local.CreateRun(), "run [FILE]: Runs this machine's node in the foreground"),
            new("invite", () => Cluster.CreateInvite(), "invite: Prints the command that adds another machine"),
            new("join", () => Cluster.CreateJoin(), "join ADDRESS [TOKEN]: Adds this machine to a cluster"),
            new("cluster-key", () => _local.CreateClusterKey()),
            new("completion", () => _program.CreateCompletion())),
        new(
            "Configure",
            new("edit", () => Cluster.CreateEdit(), "edit [FILE]: Edits the configuration, or a file that it names"),
            new("check", () => _local.CreateCheck(), "check [FILE]: Validates a configuration"),
            Shortcut("reload", "config", "reload", "reload: Reads the configuration and its files again"),
            new("explain", () => ExplainCommand.Create(output, errors), "explain KEY: Describes a configuration key"),
            new("expand", () => _local.CreateExpand()),
            new("script", () => new ScriptCommand(output, errors).Create()),
            Group("config")),
        new(
            "Monitor",
            Shortcut("status", "status", "show", "status: Shows what is served and lists problems"),
            Shortcut("errors", "lb", "errors", "errors [SITE]: Shows recent failed requests and their causes"),
            new("incidents", () => _node.CreateShortcut("incidents", "incidents", "show")),
            new("top", () => _node.CreateTop(), "top: Shows servers, VIPs and nodes live"),
            Group("site", "site show [SITE]: Shows all sites, or one with its servers"),
            Group("service"),
            Group("events"),
            Group("alerts"),
            Group("traffic"),
            Group("metrics"),
            Group("track"),
            Group("discovery"),
            new("report", () => new ReportCommand(Interfaces.ReadLocal, ReportCommand.RunInstalledAsync, output, errors).Create())),
        new(
            "Operate",
            Group(
                "server",
                "server show [ADDRESS]: Shows all servers, or one with its sites",
                "server drain ADDRESS: Sends no new clients to a server, until undrain"),
            Group(
                "node",
                "node show [NODE]: Shows the nodes of the cluster",
                "node drain NODE: Moves all VIPs off a node, until undrain"),
            Group("vip", "vip show [VIP]: Shows the owner of each VIP"),
            new("certificate", CreateCertificateGroup),
            Group("name"),
            Group("cache"),
            Group("ban"),
            Group("limit"),
            Group("list"),
            Group("lb"),
            new("upgrade", () => UpgradeCommand.Create(output, errors), "upgrade: Switches the running node to this version"),
            new("leave", () => Cluster.CreateLeave()),
            new("backup", () => new BackupCommands(Interfaces.ReadLocal, output, errors).CreateBackup()),
            new("restore", () => new BackupCommands(Interfaces.ReadLocal, output, errors).CreateRestore()),
            new("version", () => _program.CreateVersion()),
            new("help", () => _program.CreateHelp())),
        new(
            "Advanced",
            Group("cluster"),
            Group("health"),
            Group("counters"),
            new("hand-over", () => _local.CreateHandOver()),
            // Only programs run these. They have no description, so the reference omits them too.
            new(UpgradeTrial.Subcommand, () => UpgradeTrialCommand.Create(output, errors)),
            new(CommandTable.Subcommand, () => _program.CreatePbmCommands()),
            new(ShellScripts.Subcommand, () => _program.CreateCompleteLine()))
        {
            IsHidden = true,
        },
    ];

    private static TextReader? Keyboard => Console.IsInputRedirected ? null : Console.In;

    private ClusterCommands Cluster => new(output, errors);

    /// <param name="firstWord">If it is in the table, no other command is created, so that their libraries are not loaded.</param>
    public RootCommand CreateRoot(string? firstWord = null)
    {
        var root = new RootCommand();
        root.Options.Remove(root.Options.First(option => option is VersionOption));
        // /h and /? are valid paths, as in cache purge.
        root.Options[0].Aliases.Remove("/h");
        root.Options[0].Aliases.Remove("/?");

        var sections = Sections;
        var isKnown = sections.Any(section => section.Entries.Any(entry => entry.Word == firstWord));
        foreach (var section in sections)
        {
            foreach (var entry in section.Entries.Where(entry => !isKnown || entry.Word == firstWord))
            {
                var command = entry.Create();
                command.Hidden = section.IsHidden;
                root.Add(command);
            }
        }

        return root;
    }

    private Command CreateCertificateGroup()
    {
        var group = _node.CreateGroup("certificate");
        // These two read this machine's files, so they cannot apply to another node.
        if (address is null)
        {
            var roots = new RootCertificateCommands(output, errors);
            group.Add(roots.CreatePrint());
            group.Add(roots.CreateNew());
        }

        return group;
    }

    private CatalogEntry Group(string word, params string[] everyday) => new(word, () => _node.CreateGroup(word), everyday);

    private CatalogEntry Shortcut(string word, string group, string name, string everyday) =>
        new(word, () => _node.CreateShortcut(word, group, name), everyday);
}
