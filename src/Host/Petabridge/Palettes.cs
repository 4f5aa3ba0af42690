using Petabridge.Cmd;

namespace HaActors.Host.Petabridge;

/// <summary>The commands that pbm offers beside Petabridge.Cmd's own cluster palette. Names and switches are fixed: scripts use them.</summary>
internal static class Palettes
{
    public const string Output = "output";
    public const string Vip = "vip";
    public const string Node = "node";
    public const string Wait = "wait";
    public const string Limit = "timeout";
    public const string Lose = "lose";
    public const string DrainOf = "drain";
    public const string Join = "join";
    public const string Last = "last";
    public const string About = "about";
    public const string Follow = "follow";
    public const string Backend = "backend";
    public const string Server = "server";
    public const string Frontend = "frontend";
    public const string State = "state";
    public const string Weight = "weight";
    public const string Id = "id";
    public const string Key = "key";
    public const string Network = "network";
    public const string Time = "time";
    public const string Reason = "reason";
    public const string Check = "check";

    /// <summary>What counts when a switch is left out, by the name of its argument; none: empty.</summary>
    public static readonly IReadOnlyDictionary<string, string> Defaults = new Dictionary<string, string>
    {
        [Output] = "table",
        [Wait] = "no",
        [Limit] = "5m",
        [Last] = "50",
        [Follow] = "no",
        [Time] = "1h",
        [Check] = "no",
    };

    public static readonly CommandDefinition Status = new CommandDefinitionBuilder()
        .WithName("show")
        .WithDescription("Says how many addresses are served, and what is not as it should be, the worst first.")
        .WithArgument(Form)
        .WithArgument(a => Optional(a, Check, "yes: the output and exit status of a Nagios plugin.", "yes").WithSwitch("-check"))
        .Build();

    public static readonly CommandDefinition Move = new CommandDefinitionBuilder()
        .WithName("move")
        .WithDescription("Moves a VIP to a node, where it stays until it is released.")
        .WithArgument(a => Named(a, Vip, "Name of the VIP.").IsMandatory(true))
        .WithArgument(a => Named(a, Node, "Name of the node.").IsMandatory(true))
        .Build();

    public static readonly CommandDefinition Release = new CommandDefinitionBuilder()
        .WithName("release")
        .WithDescription("Lets the planner place a moved VIP again.")
        .WithArgument(a => Named(a, Vip, "Name of the VIP.").IsMandatory(true))
        .Build();

    public static readonly CommandDefinition Reload = new CommandDefinitionBuilder()
        .WithName("reload")
        .WithDescription("Reads this node's configuration again and puts it in force; with an error in it nothing is changed.")
        .Build();

    public static readonly CommandDefinition Drain = new CommandDefinitionBuilder()
        .WithName("drain")
        .WithDescription("Moves every VIP off a node and keeps it empty until undrain; connections that it has go on.")
        .WithArgument(a => Named(a, Node, "Name of the node.").IsMandatory(true))
        .WithArgument(a => Optional(a, Wait, "yes: until it has neither VIPs nor connections.", "yes").WithSwitch("-wait").WithSwitch("--wait"))
        .WithArgument(a => Optional(a, Limit, "Longest wait, a duration.").WithSwitch("-timeout").WithSwitch("--timeout"))
        .Build();

    public static readonly CommandDefinition Undrain = new CommandDefinitionBuilder()
        .WithName("undrain")
        .WithDescription("Lets a drained node have VIPs again.")
        .WithArgument(a => Named(a, Node, "Name of the node.").IsMandatory(true))
        .Build();

    public static readonly CommandDefinition Forget = new CommandDefinitionBuilder()
        .WithName("forget")
        .WithDescription("Takes a node that is down and will not come back off the tables, on all nodes.")
        .WithArgument(a => Named(a, Node, "Name of the node.").IsMandatory(true))
        .Build();

    public static readonly CommandDefinition Explain = new CommandDefinitionBuilder()
        .WithName("explain")
        .WithDescription("Says why a VIP is where it is: the rule, every node with why it is not there, and what happened to it.")
        .WithArgument(a => Named(a, Vip, "Name of the VIP.").IsMandatory(true))
        .WithArgument(Form)
        .Build();

    public static readonly CommandDefinition Plan = new CommandDefinitionBuilder()
        .WithName("plan")
        .WithDescription("Says what would move, now or if something happened to a node; changes nothing.")
        .WithArgument(a => a.WithName(Lose).WithDescription("A node that dies.").WithSwitch("-lose").IsMandatory(false))
        .WithArgument(a => a.WithName(DrainOf).WithDescription("A node that is drained.").WithSwitch("-drain").IsMandatory(false))
        .WithArgument(a => a.WithName(Join).WithDescription("A node that joins, or is undrained.").WithSwitch("-join").IsMandatory(false))
        .WithArgument(Form)
        .Build();

    public static readonly CommandDefinition Tail = new CommandDefinitionBuilder()
        .WithName("tail")
        .WithDescription("Shows what happened in the cluster lately, oldest first.")
        .WithArgument(a => Optional(a, Last, "How many, 1-2000.").WithSwitch("-last"))
        .WithArgument(a => a.WithName(About).WithDescription("Only this VIP, node or server.").WithSwitch("-about").IsMandatory(false))
        .WithArgument(a => Optional(a, Follow, "yes: goes on with what happens next.", "yes").WithSwitch("-follow"))
        .WithArgument(Form)
        .Build();

    public static readonly CommandDefinition SetServer = new CommandDefinitionBuilder()
        .WithName("set-server")
        .WithDescription("Sets the admin state or the weight of a server on all nodes, until it is set again or all nodes were stopped at once.")
        .WithArgument(a => Named(a, Backend, "Name of the backend.").IsMandatory(true))
        .WithArgument(a => Named(a, Server, "Name of the server; without it, every server of the backend.").IsMandatory(false))
        .WithArgument(a => a.WithName(State).WithDescription("ready; drain: no new sessions but bound ones; maint: none.").WithSwitch("-state").IsMandatory(false))
        .WithArgument(a => Named(a, Weight, "0-256, or configured.").IsMandatory(false))
        .Build();

    public static readonly CommandDefinition SetFrontend = new CommandDefinitionBuilder()
        .WithName("set-frontend")
        .WithDescription("Has a frontend listen on all nodes or not; its open sessions go on.")
        .WithArgument(a => Named(a, Frontend, "Name of the frontend.").IsMandatory(true))
        .WithArgument(a => a.WithName(State).WithDescription("ready or drain.").WithSwitch("-state").IsMandatory(true))
        .Build();

    public static readonly CommandDefinition Sessions = new CommandDefinitionBuilder()
        .WithName("sessions")
        .WithDescription("Shows the open sessions of this node.")
        .WithArgument(a => Named(a, Frontend, "Only those of a frontend.").IsMandatory(false))
        .WithArgument(a => Named(a, Backend, "Only those of a backend.").IsMandatory(false))
        .WithArgument(a => Named(a, Server, "Only those of a server.").IsMandatory(false))
        .WithArgument(Form)
        .Build();

    public static readonly CommandDefinition Table = new CommandDefinitionBuilder()
        .WithName("table")
        .WithDescription("Shows the stick tables, or what one of them holds: every node has the same.")
        .WithArgument(a => Named(a, Backend, "Entries of the table of a backend.").IsMandatory(false))
        .WithArgument(a => Named(a, Key, "Only the entry of this key.").IsMandatory(false))
        .WithArgument(a => Named(a, Server, "Only those of a server.").IsMandatory(false))
        .WithArgument(Form)
        .Build();

    public static readonly CommandDefinition Kill = new CommandDefinitionBuilder()
        .WithName("kill")
        .WithDescription("Ends open sessions of this node at once.")
        .WithArgument(a => Named(a, Id, "Number of a session, as lb sessions shows it.").IsMandatory(false))
        .WithArgument(a => Named(a, Frontend, "All of a frontend.").IsMandatory(false))
        .WithArgument(a => Named(a, Backend, "All of a backend.").IsMandatory(false))
        .WithArgument(a => Named(a, Server, "All of a server.").IsMandatory(false))
        .Build();

    public static readonly CommandDefinition AddBan = new CommandDefinitionBuilder()
        .WithName("add")
        .WithDescription("Turns the clients of an address or a network away, on all nodes and frontends.")
        .WithArgument(a => Named(a, Network, "An address, or a network such as 192.0.2.0/24.").IsMandatory(true))
        .WithArgument(a => Optional(a, Time, "How long, a duration.", "1d").WithSwitch("-time"))
        .WithArgument(a => a.WithName(Reason).WithDescription("Why, for whoever looks.").WithSwitch("-reason").IsMandatory(false))
        .Build();

    public static readonly CommandDefinition RemoveBan = new CommandDefinitionBuilder()
        .WithName("remove")
        .WithDescription("Lets the clients of a banned address or network in again.")
        .WithArgument(a => Named(a, Network, "As ban show has it.").IsMandatory(true))
        .Build();

    /// <summary>Each palette by name with its commands.</summary>
    public static readonly IReadOnlyDictionary<string, CommandDefinition[]> All = new Dictionary<string, CommandDefinition[]>
    {
        ["status"] = [Status],
        ["vip"] = [Show("Shows who owns each VIP, since when and why, and who would be next."), Move, Release, Explain, Plan],
        ["node"] = [Show("Shows the nodes of the cluster."), Drain, Undrain, Forget],
        ["lb"] = [Show("Shows the servers as this node sees them, with the sessions of all nodes."), SetServer, SetFrontend, Sessions, Table, Kill],
        ["traffic"] = [Show("Shows what every node carries, by frontend, server and backend.")],
        ["config"] = [Show("Shows the values that this node's configuration spells out."), Reload],
        ["events"] = [Tail],
        ["counters"] = [Show("Shows what this node has counted since it started: adverts, and what it dropped or refused and why.")],
        ["track"] = [Show("Shows what this node's VIPs depend on beside their interface.")],
        ["certificate"] = [Show("Shows when the certificates end that this node shows to others.")],
        ["limit"] = [Show("Shows what clients of this node's frontends may do, and how often they did more.")],
        ["ban"] = [Show("Shows whose clients are turned away, until when and why."), AddBan, RemoveBan],
        ["health"] = [Show("Shows what every node says of every server.")],
    };

    private static CommandDefinition Show(string description) => new CommandDefinitionBuilder()
        .WithName("show")
        .WithDescription(description)
        .WithArgument(Form)
        .Build();

    private static void Form(CommandArgumentBuilder a) => Optional(a, Output, "table or json.", "json").WithSwitch("-o").WithSwitch("-O");

    /// <summary>An argument whose switch may be cut to its first letter.</summary>
    private static CommandArgumentBuilder Named(CommandArgumentBuilder a, string name, string description) =>
        a.WithName(name).WithDescription(description).WithSwitch($"-{name}").WithSwitch($"-{name[0]}").WithSwitch($"-{char.ToUpperInvariant(name[0])}");

    /// <param name="others">What a prompt proposes beside the default.</param>
    private static CommandArgumentBuilder Optional(CommandArgumentBuilder a, string name, string description, params string[] others) =>
        a.WithName(name).WithDescription(description).IsMandatory(false).WithDefaultValues([Defaults[name], .. others]);
}
