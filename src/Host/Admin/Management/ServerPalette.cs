using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.Canaries;
using HaActors.Host.Admin.Details;
using HaActors.Host.Admin.Maintenance;
using HaActors.Host.Commands;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The <c>lb</c> commands that add and remove servers or change their addresses, and the <c>server</c> commands.</summary>
internal static class ServerPalette
{
    private static readonly Argument Backend = Required("backend", "Name of the backend, or a site with an optional path.");
    public static readonly Argument AllowOutage =
        Optional(MaintenanceConsole.AllowOutage, "yes: do not ask on a terminal, even if a site or service would fail.", "no", "yes");

    private static readonly Argument Server = Required("server", "Name of the server.");

    private static readonly Argument Host = new("host", "HOST:PORT, or HOST for all its ports, as server show lists them.", "-host")
    {
        IsRequired = true,
    };

    private static readonly Argument OwnSites = Optional(
        ScopeCheck.OwnSites, "yes: with a limited token, change a shared server only in the token's sites and services.", "no", "yes");

    /// <summary>The commands that treat an address as one server, in all sites and backends.</summary>
    public static readonly PbmCommand[] AddressCommands =
    [
        Table.Of(AddressTable.ReadAsync).Show("server", "Shows each server address once, with the sites and backends that use it.")
            .WithDetail("host", "Only this HOST:PORT or HOST, or the servers of this site or service.",
                run => new DetailConsole(run.Console).ShowServerAsync(run["host"], run.Output)),
        new("server", "drain", PbmLevel.Admin,
            "Disables a server for maintenance, or before you stop it. "
                + "Sends no new clients to its address or host, in all sites and backends and on all nodes.",
            [
                Host,
                Optional("wait", "yes: move its UDP flows, and wait until it has no sessions.", "no", "yes"),
                Optional("timeout", "Maximum time to wait, such as 5m.", "5m"),
                Optional("new", "yes: accept a server that is not configured yet, so that it starts drained.", "no", "yes"),
                AllowOutage,
                OwnSites,
            ],
            run => RunIfValid(run, () => run.Maintenance.DrainServerAsync(
                new ServerMessages.DrainAddress(run["host"], true) { IsNew = run["new"] == "yes", OnlyBackends = run.OwnBackends },
                run["wait"], run["timeout"], run[AllowOutage.Name])))
        { IsForDeployments = true, CheckScope = CheckHost },
        new("server", "undrain", PbmLevel.Admin,
            "Ends the drain of an address or a host, which enables it again. Servers in maintenance stay there.",
            [Host, OwnSites],
            run => RunIfValid(run, () => new ServerConsole(run.Console).UndrainAsync(run["host"], run.OwnBackends)))
        { IsForDeployments = true, CheckScope = CheckHost },
        new("server", "canary", PbmLevel.Admin,
            "Returns drained HTTP servers to service in steps, and drains them again if they do worse than the others. "
                + "The exit status is 7 if they fail, and 8 with too little traffic.",
            [
                Host with { IsRepeatable = true },
                Optional("steps", "Their shares of the new clients before full service, in percent.", "5,25"),
                Optional("step-time", "Minimum duration of a step.", "30s"),
                Optional("min-requests", "Requests that they need in each step.", "100"),
                Optional("timeout", "How much longer a step may wait for those requests.", "5m"),
                Optional("max-slowdown", "Also fail if their responses take this many times as long, such as 1.5."),
                OwnSites,
            ],
            run => RunIfValid(run, () => new CanaryRun(run.Console, [.. run.Repeated["host"].Distinct()], run.OwnBackends, run.Progress)
                .RunAsync(name => run[name], run.Disconnected)))
        {
            IsForDeployments = true,
            CheckScope = (check, run) =>
                run.Repeated["host"].Select(host => check.CheckAddress(host, run[OwnSites.Name])).OfType<string>().FirstOrDefault(),
        },
    ];

    public static readonly PbmCommand[] Commands =
    [
        new("lb", "add-server", PbmLevel.Admin, "Adds a server on all nodes, or replaces one that was added before. It survives restarts.",
            [
                Backend,
                Server,
                Required("address", "HOST:PORT."),
                Optional("weight", "0-256. Default: from server-defaults."),
                Optional("maxconn", "Concurrent sessions per node; 0 for no limit. Default: from server-defaults."),
                Optional("backup", "yes: use it only while no other server is usable.", "no", "yes"),
                Optional("state", "ready, drain or maint."),
            ],
            run => new ServerConsole(run.Console).AddAsync(
                run["backend"], run["server"], run["address"], run["state"],
                ("weight", run["weight"]), ("maxconn", run["maxconn"]), ("backup", run["backup"])))
        { CheckScope = CheckTarget },
        new("lb", "set-address", PbmLevel.Admin, "Changes a server's address on all nodes. Open sessions continue.",
            [Backend, Server, Required("address", "HOST:PORT, or configured to return to the address in the configuration.")],
            run => new ServerConsole(run.Console).SetAddressAsync(run["backend"], run["server"], run["address"]))
        { CheckScope = CheckTarget },
        new("lb", "remove-server", PbmLevel.Admin, "Drains an added server, then removes it from all nodes.",
            [
                Backend,
                Server,
                Optional("wait", "no: remove it without waiting. Open sessions continue.", "yes", "no"),
                Optional("timeout", "How long to wait for its sessions to end.", "5m"),
            ],
            run => new ServerConsole(run.Console).DrainAndRemoveAsync(
                run["backend"], run["server"], run["wait"], run["timeout"], run.Progress, run.Disconnected))
        { CheckScope = (check, run) => check.CheckBackend(run["backend"]) },
    ];

    private static string? CheckHost(ScopeCheck check, Invocation run) => check.CheckAddress(run["host"], run[OwnSites.Name]);

    private static string? CheckTarget(ScopeCheck check, Invocation run) =>
        check.CheckBackend(run["backend"]) ?? check.CheckTarget(run["address"]);

    private static Task<CommandResult> RunIfValid(Invocation run, Func<Task<CommandResult>> command)
    {
        if (run.Values.FirstOrDefault(each => each.Key is "new" or ScopeCheck.OwnSites && each.Value is not ("yes" or "no"))
            is { Key: not null } flag)
        {
            return Task.FromResult(new CommandResult(false, $"-{flag.Key} {flag.Value}: must be yes or no"));
        }

        return run[OwnSites.Name] == "yes" && run.Node.Origin.Scope is null
            ? Task.FromResult(new CommandResult(false, $"-{OwnSites.Name} needs a limited token. For one site, use lb set-server."))
            : command();
    }
}
