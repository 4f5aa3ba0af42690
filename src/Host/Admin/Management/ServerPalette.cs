using HaActors.Config;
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
                AllowOutage,
            ],
            run => run.Maintenance.DrainServerAsync(run["host"], run["wait"], run["timeout"], run[AllowOutage.Name]))
        { IsForDeployments = true },
        new("server", "undrain", PbmLevel.Admin,
            "Ends the drain of an address or a host, which enables it again. Servers in maintenance stay there.",
            [Host],
            run => new ServerConsole(run.Console).UndrainAsync(run["host"]))
        { IsForDeployments = true },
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
                ("weight", run["weight"]), ("maxconn", run["maxconn"]), ("backup", run["backup"]))),
        new("lb", "set-address", PbmLevel.Admin, "Changes a server's address on all nodes. Open sessions continue.",
            [Backend, Server, Required("address", "HOST:PORT, or configured to return to the address in the configuration.")],
            run => new ServerConsole(run.Console).SetAddressAsync(run["backend"], run["server"], run["address"])),
        new("lb", "remove-server", PbmLevel.Admin, "Drains an added server, then removes it from all nodes.",
            [
                Backend,
                Server,
                Optional("wait", "no: remove it without waiting. Open sessions continue.", "yes", "no"),
                Optional("timeout", "How long to wait for its sessions to end.", "5m"),
            ],
            run => new ServerConsole(run.Console).DrainAndRemoveAsync(
                run["backend"], run["server"], run["wait"], run["timeout"], run.Progress, run.Disconnected)),
    ];
}
