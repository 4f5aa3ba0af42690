using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Explore.Commands;

/// <summary>A value that operators set for the whole cluster: the command that sets it, and the way to observe it on one node.</summary>
internal abstract record Setting(string Name, string Default)
{
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The values that random commands choose from.</summary>
    public abstract IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes);

    /// <summary>The arguments of <c>pbm</c>, separated by spaces.</summary>
    public abstract string FormatCommand(string value);

    /// <summary>Runs the command on a node.</summary>
    public virtual (int Status, string Output, string Error) Execute(ExplorerSite site, LabNode node, string value) =>
        node.Pbm(FormatCommand(value).Split(' '));

    /// <returns>Null if the node does not report it.</returns>
    public abstract string? Read(LabNode node);

    protected static string? ReadCell(LabNode node, string table, string column, params (string Column, string Value)[] key) =>
        node.ShowTable(table).FirstOrDefault(row => key.All(part => row[part.Column] == part.Value))?[column];

    /// <summary>Tests whether the node serves the given client on the given port.</summary>
    /// <returns>
    /// False if the node rejects this client or port; null if it does not even serve the default client on the default port.
    /// </returns>
    protected static bool? ServesClient(LabNode node, string client, int port) =>
        ConnectProbe.Fetch(client, node.Address, port, FetchTimeout) is not null ? true
        : ConnectProbe.Fetch(LabSite.Client, node.Address, SiteLayout.ServicePort, FetchTimeout) is not null ? false
        : null;
}

internal sealed record Drain(string Node) : Setting($"drain of {Node}", "no")
{
    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => ["no", "yes"];

    public override string FormatCommand(string value) => $"node {(value == "yes" ? "drain" : "undrain")} -node {Node}";

    public override string? Read(LabNode node) =>
        ReadCell(node, "node", "drained", ("name", Node)) is { } drained ? (bool.Parse(drained) ? "yes" : "no") : null;
}

internal sealed record Pin(string Vip) : Setting($"pin of {Vip}", "none")
{
    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => [Default, .. nodes];

    public override string FormatCommand(string value) =>
        value == Default ? $"vip release -vip {Vip}" : $"vip move -vip {Vip} -node {value}";

    public override string? Read(LabNode node) => ReadCell(node, "vip", "pin", ("name", Vip)) is var pin && pin == "" ? Default : pin;
}

internal sealed record ServerState(string Backend, string Server) : Setting($"state of {Backend}/{Server}", "ready")
{
    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => ["ready", "drain", "maint"];

    public override string FormatCommand(string value) => $"lb set-server -backend {Backend} -server {Server} -state {value}";

    public override string? Read(LabNode node) => ReadCell(node, "lb", "admin", ("backend", Backend), ("server", Server));
}

internal sealed record ServerWeight(string Backend, string Server) : Setting($"weight of {Backend}/{Server}", "100")
{
    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => [Default, "7", "50", "200"];

    public override string FormatCommand(string value) =>
        $"lb set-server -backend {Backend} -server {Server} -weight {(value == Default ? "configured" : value)}";

    public override string? Read(LabNode node) => ReadCell(node, "lb", "weight", ("backend", Backend), ("server", Server));
}

/// <summary>The admin state of a frontend, observed by whether the node accepts clients on its port.</summary>
internal sealed record FrontendState(string Frontend, int Port) : Setting($"state of frontend {Frontend}", "ready")
{
    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => ["ready", "drain"];

    public override string FormatCommand(string value) => $"lb set-frontend -frontend {Frontend} -state {value}";

    public override string? Read(LabNode node) =>
        ServesClient(node, LabSite.Client, Port) is { } served ? (served ? "ready" : "drain") : null;
}

/// <summary>A ban of the address of the lab's spare host (the watcher), observed by whether a node still serves that host.</summary>
internal sealed record Ban() : Setting($"ban of {LabSite.WatcherAddress}", "no")
{
    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => ["no", "yes"];

    public override string FormatCommand(string value) => $"ban {(value == "yes" ? "add" : "remove")} -network {LabSite.WatcherAddress}";

    public override string? Read(LabNode node) =>
        ServesClient(node, LabSite.Watcher, SiteLayout.ServicePort) is { } served ? (served ? "no" : "yes") : null;
}
