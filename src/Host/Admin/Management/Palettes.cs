using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Details;
using HaActors.Host.Admin.Drill;
using HaActors.Host.Commands;
using HaActors.Host.Commands.Metrics;
using static HaActors.Actors.Messages.AdminMessages;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>
/// All management commands, in the order of <c>pbm help</c>. Access levels follow HAProxy's statistics socket: "user" can read state,
/// "operator" can also read client addresses and the configuration, and "admin" can make changes.
/// </summary>
internal static class Palettes
{
    private static readonly Argument Vip = Required("vip", "Name of the VIP.");
    private static readonly Argument Node = Required("node", "Name of the node.");

    public static readonly IReadOnlyList<PbmCommand> All =
    [
        .. ClusterPalette.Commands,

        new("status", "show", PbmLevel.User, "Shows how many sites and addresses are served, and lists problems and warnings.",
            [Output, Optional("check", "yes: use the output format and exit status of a Nagios plugin.", "no", "yes")],
            run => run.Console.ShowStatusAsync(run["check"], run.Output))
        { RowType = typeof(StatusRow), ReadTable = (node, format) => node.ShowStatusAsync(format) },

        .. AlertPalette.Commands,

        Table.Of(SiteTable.ReadAsync).Show("site", "Shows the state, traffic, errors and certificate of each site.")
            .WithDetail("site", "Only the site with this name or alias, and its servers.",
                run => new DetailConsole(run.Console).ShowSiteAsync(run["site"], run.Output)),
        Table.Of(ServiceTable.ReadAsync).Show("service", "Shows the state, servers, database primary and connections of each service.")
            .WithDetail("service", "Only the service with this name, and its servers.",
                run => new DetailConsole(run.Console).ShowServiceAsync(run["service"], run.Output)),

        .. ServerPalette.AddressCommands,
        Table.Of(GetVips.Instance, (VipTable reply) => reply.Rows).ByName(row => row.Name)
            .Show("vip", "Shows the owner of each VIP, when and why it took over, and the failover order. The state is this node's."),
        new("vip", "move", PbmLevel.Admin, "Switches a VIP to a node, as a manual failover. It stays there until it is released.",
            [Vip, Node],
            run => run.Console.MoveVipAsync(run["vip"], run["node"]))
        { PageName = "move" },
        new("vip", "release", PbmLevel.Admin, "Unpins a moved VIP, so that it is placed automatically again.",
            [Vip],
            run => run.Console.ReleaseVipAsync(run["vip"]))
        { PageName = "release" },
        new("vip", "drill", PbmLevel.Admin, "Tests failover: moves each VIP to its successor, verifies its frontends and moves it back.",
            [WithShortSwitch("vip", "Only this VIP.") with { IsPositional = true }, Output],
            run => VipDrill.RunAsync(run.Console, run["vip"], run.Output, run.Progress, run.Disconnected)),
        new("vip", "explain", PbmLevel.User,
            "Explains the placement of a VIP: the deciding rule, why each other node was not chosen, and recent events.",
            [Vip, Output],
            run => run.Console.ExplainVipAsync(run["vip"], run.Output))
        { RowType = typeof(ExplainRow), PageName = "explain" },
        new("vip", "plan", PbmLevel.User, "Previews which VIPs would move and what would fail, now or after a change to a node.",
            [
                Optional("lose", "Simulate the failure of this node."),
                Optional("drain", "Simulate draining this node."),
                Optional("join", "Simulate this node joining or being undrained."),
                Output,
            ],
            run => run.Maintenance.PlanAsync(run["lose"], run["drain"], run["join"], run.Output))
        { RowType = typeof(WhatIfRow), PageName = "plan" },

        Table.Of(GetNodes.Instance, (NodeTable reply) => reply.Rows).ByName(row => row.Name)
            .Show("node", "Shows the nodes of the cluster."),
        new("node", "drain", PbmLevel.Admin,
            "Moves every VIP off a node until undrain, for maintenance or a reboot. Its connections are reset after drain-timeout.",
            [
                Node,
                new("wait", "yes: wait until the node has no VIPs or connections.", "-wait", "--wait") { Values = ["no", "yes"] },
                new("timeout", "Maximum time to wait. Allow more than drain-timeout.", "-timeout", "--timeout") { Values = ["6m"] },
                ServerPalette.AllowOutage,
            ],
            run => run.Maintenance.DrainNodeAsync(run["node"], run["wait"], run["timeout"], run[ServerPalette.AllowOutage.Name]))
        { PageName = "drain", IsForDeployments = true },
        new("node", "undrain", PbmLevel.Admin, "Allows a drained node to own VIPs again.",
            [Node],
            run => run.Console.UndrainAsync(run["node"]))
        { PageName = "undrain", IsForDeployments = true },
        new("node", "forget", PbmLevel.Admin, "Removes a node that is permanently down from the node list of the whole cluster.",
            [Node],
            run => run.Console.ForgetNodeAsync(run["node"]))
        { PageName = "forget" },

        Table.Of(GetServers.Instance, (ServerTable reply) => reply.Rows).ByBackend(row => row.Backend).WithWarning(WarnOfCutOffNodes)
            .Show("lb", "Shows the servers as this node sees them, with the sessions of all nodes.")
            with { IsHidden = true },
        new("lb", "set-server", PbmLevel.Admin,
            "Sets the admin state or the weight of a server on all nodes, until it is set again.",
            [
                Required("backend", "A backend, a site with an optional path, or an address or host in all sites and backends."),
                WithShortSwitch("server", "Name, address or host of the server; without it, every server.") with { IsPositional = true },
                Optional("state", "ready, drain (accepts only sticky sessions) or maint (accepts no sessions)."),
                WithShortSwitch("weight", "0-256, or 'configured' to restore the weight from the configuration."),
            ],
            run => run.Console.SetServerAsync(run["backend"], run["server"], run["state"], run["weight"]))
        { PageName = "server", IsForDeployments = true, CheckScope = (check, run) => check.CheckBackend(run["backend"]) },
        .. ServerPalette.Commands,
        .. DiagnosisPalette.Commands,
        new("lb", "set-frontend", PbmLevel.Admin, "Opens or closes a frontend on all nodes; existing sessions continue.",
            [Required("frontend", "Name of the frontend."), new("state", "ready or drain.", "-state") { IsRequired = true }],
            run => run.Console.SetFrontendAsync(run["frontend"], run["state"]))
        { PageName = "frontend" },
        new("lb", "sessions", PbmLevel.Operator, "Lists the open sessions (connections) of this node.",
            [
                WithShortSwitch("frontend", "Filter by frontend."),
                WithShortSwitch("backend", "Filter by site, service or backend.") with { IsPositional = true },
                WithShortSwitch("server", "Filter by server."),
                Output,
            ],
            run => run.Console.ShowSessionsAsync(run["frontend"], run["backend"], run["server"], run.Output))
        { RowType = typeof(SessionRow) },
        new("lb", "table", PbmLevel.Operator, "Lists the stick tables, or the entries of one. The tables are replicated to all nodes.",
            [
                WithShortSwitch("backend", "Show the entries of this site, service or backend.") with { IsPositional = true },
                WithShortSwitch("key", "Show only the entry with this key."),
                WithShortSwitch("server", "Filter by server."),
                Output,
            ],
            run => run.Console.ShowStickTableAsync(run["backend"], run["key"], run["server"], run.Output)),
        new("lb", "kill", PbmLevel.Admin, "Closes sessions on this node immediately.",
            [
                WithShortSwitch("id", "Session ID, from lb sessions."),
                WithShortSwitch("frontend", "Close all sessions of this frontend."),
                WithShortSwitch("backend", "Close all sessions of this backend."),
                WithShortSwitch("server", "Close all sessions of this server."),
            ],
            run => run.Console.KillSessionsAsync(run["id"], run["frontend"], run["backend"], run["server"]))
        { PageName = "kill" },

        Table.Of(node => node.GetSourcesAsync())
            .Show("discovery", "Shows each discovery source with its age, and the servers that commands have added or changed."),

        Table.Of(GetTraffic.Instance, (TrafficTable reply) => reply.Rows).ByBackend(BackendOf)
            .Show("traffic", "Shows the traffic of each node, by frontend, server and backend."),

        .. CachePalette.Commands,
        .. ListPalette.Commands,
        .. NamePalette.Commands,

        new("config", "show", PbmLevel.Operator, "Shows the values that are set explicitly in this node's configuration.",
            [Output],
            run => run.Console.ShowConfigAsync(run.Output))
        { RowType = typeof(WrittenValue) },
        .. ConfigPalette.Commands,

        new("events", "tail", PbmLevel.User, "Shows recent cluster events, oldest first.",
            [
                Optional("last", "Number of events, 1-2000.", "50"),
                Optional("about", "Only this VIP, node, site, server or address."),
                Optional("follow", "yes: keep printing new events.", "no", "yes"),
                Output,
            ],
            run => run.Console.ShowEventsAsync(run["last"], run["about"], run["follow"], run.Output, run.Progress, run.Disconnected))
        { RowType = typeof(EventMessages.EventRow) },

        Table.Of(GetCounters.Instance, (CounterTable reply) => reply.Rows)
            .Show("counters", "Shows this node's counters since it started: adverts, and drops and rejections by cause."),
        new("metrics", "show", PbmLevel.User, "Shows this node's Prometheus metrics, also without ha.admin.http.",
            [Output],
            run => run.Console.ExecuteAsync(run.Output, async format => new(true, await MetricRow.RenderAsync(run.Console, format)))),
        Table.Of(GetTracks.Instance, (TrackTable reply) => reply.Rows)
            .Show("track", "Shows the state of the tracks that this node's VIPs depend on."),
        Table.Of(GetCertificates.Instance, (CertificateTable reply) => reply.Rows)
            .Show("certificate", "Shows when this node's certificates expire."),
        new("certificate", "retry", PbmLevel.Admin, "Repeats failed ACME orders and renewals now, instead of at their planned time.",
            [],
            run => run.Console.RetryOrdersAsync()),
        Table.Of(ClientMessages.GetLimits.Instance, (ClientMessages.LimitTable reply) => reply.Rows)
            .WithPublicRows(row => row with { Over = "", Then = "" })
            .Show("limit", "Shows the client limits of this node's frontends and how often they were exceeded."),

        Table.Of(ClientMessages.GetBans.Instance, (ClientMessages.BanTable reply) => reply.Rows).WithWarning(reply => reply.Warning)
            .Show("ban", "Lists the banned addresses and networks, with expiry time and reason.")
            with { Level = PbmLevel.Operator, IsForDeployments = true },
        new("ban", "add", PbmLevel.Admin, "Blocks a client IP address or network on all nodes and frontends.",
            [
                Required("network", "An address, or a network such as 192.0.2.0/24."),
                Optional("time", "Duration of the ban, such as 10m.", "1h", "1d"),
                Optional("reason", "Reason for the ban. It replaces only a ban with the same reason."),
            ],
            run => run.Console.AddBanAsync(run["network"], run["time"], run["reason"]))
        { IsForDeployments = true },
        new("ban", "remove", PbmLevel.Admin, "Unbans an address or a network, which unblocks its clients.",
            [
                Required("network", "The address or network, as listed by ban show."),
                Optional("reason", "Lifts only the ban with this reason. Default: all bans of the network."),
            ],
            run => run.Console.RemoveBanAsync(run["network"], run["reason"]))
        { IsForDeployments = true },

        Table.Of(GetHealth.Instance, (HealthTable reply) => reply.Rows).ByBackend(row => row.Backend).WithLayout(HealthMatrix.ToTable)
            .Show("health", "Shows each node's health check result for each server."),
    ];

    /// <summary>The tables that the status pages show to every client.</summary>
    public static readonly IReadOnlyList<PbmCommand> Pages = [.. All.Where(each => each is { ReadTable: not null, Level: PbmLevel.User })];

    private static string? WarnOfCutOffNodes(ServerTable table) =>
        table.CutOff.IsEmpty ? null : $"The sessions of unreachable nodes are unknown: {string.Join(", ", table.CutOff)}.";

    private static string BackendOf(TrafficRow row) => row switch
    {
        { Type: TrafficType.Frontend } => "",
        { Backend: "" } => row.Name,
        _ => row.Backend,
    };
}
