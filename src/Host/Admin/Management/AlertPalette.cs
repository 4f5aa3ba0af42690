using HaActors.Actors.Model.Alerts;
using HaActors.Config;
using HaActors.Host.Alerts;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The commands for the alerts and the incidents.</summary>
internal static class AlertPalette
{
    private const string Names = "A site, service, frontend, backend, server address or host, VIP, node, or an id from alerts show.";

    public static readonly PbmCommand[] Commands =
    [
        new("alerts", "show", PbmLevel.User, "Shows the open alerts, those that are not delivered, and the silences.",
            [Output],
            run => CommandsOf(run).ShowAsync(run.Output))
        { RowType = typeof(AlertRow) },
        new("alerts", "silence", PbmLevel.Admin, "Mutes new alerts on all nodes. A problem that outlasts the silence is sent then.",
            [
                Optional("name", $"{Names} Without it, all alerts.") with { IsPositional = true },
                Optional("for", "Duration of the silence, 1s-30d.", "1h", "1d"),
            ],
            run => CommandsOf(run).SilenceAsync(run["name"], run["for"]))
        { PageName = "silence" },
        new("alerts", "unsilence", PbmLevel.Admin, "Ends a silence.",
            [Optional("name", "The name that was silenced. Without it, all silences end.") with { IsPositional = true }],
            run => CommandsOf(run).UnsilenceAsync(run["name"]))
        { PageName = "unsilence" },
        new("alerts", "test", PbmLevel.Admin, "Sends a test message from this node to each target of ha.alerts.",
            [],
            run => AlertCommands.TestAsync(run.Console.Settings)),
        new("incidents", "show", PbmLevel.User, "Shows what was down in the last 90 days, with the failovers and edits in between.",
            [
                Optional("name", "Only this site, service, frontend, server address or host, VIP or node.") with { IsPositional = true },
                Optional("since", "Only what has lasted beyond this time: a duration such as 12h, or UTC such as 2026-03-01T22:00."),
                Output,
            ],
            run => new IncidentCommands(run.Console).ShowAsync(run["name"], run["since"], run.Output))
        { RowType = typeof(IncidentRow), PageName = "incidents" },
    ];

    private static AlertCommands CommandsOf(Invocation run) => new(run.Console, run.Node.Alerts);
}
