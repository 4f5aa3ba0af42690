using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Commands;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The <c>lb</c> commands that explain traffic, errors and routing.</summary>
internal static class DiagnosisPalette
{
    public static readonly PbmCommand[] Commands =
    [
        new("lb", "errors", PbmLevel.Operator, "Shows the recent errors of all nodes by status, cause and server.",
            [
                WithShortSwitch("site", "Filter by site or service.") with { IsPositional = true },
                WithShortSwitch("frontend", "Filter by frontend."),
                WithShortSwitch("backend", "Filter by backend."),
                Optional("view", "summary, or requests for the latest failed requests with their IDs.", "summary", "requests"),
                Output,
            ],
            run => new ErrorConsole(run.Console) { OnlyBackends = run.OwnBackends }
                .ShowAsync(run["site"], run["frontend"], run["backend"], run["view"], run.Output))
        { CheckScope = (check, run) => check.CheckFilter(run["site"]) ?? check.CheckFilter(run["backend"]) },
        CreateRanking<TopConsole.PathRow>(
            "paths", TopSubject.Paths, "Shows the busiest, slowest or most failing paths of the last five minutes."),
        CreateRanking<TopConsole.ClientRow>("clients", TopSubject.Clients, "Shows the busiest clients of the last five minutes."),
        new("lb", "route", PbmLevel.Operator, "Shows the rules that a request would match and its backend, without sending it.",
            [
                Required("url", "An http or https URL."),
                WithShortSwitch("frontend", "The frontend, if several listen on the URL's port."),
                Optional("method", "The request method.", "GET"),
                Optional("client", "The client's IP address.", RouteConsole.DefaultClient),
                Optional("header", "An additional header, such as 'Cookie: beta=1'."),
                Output,
            ],
            run => new RouteConsole(run.Console).TraceAsync(
                run["url"], run["frontend"], run["method"], run["client"], run["header"], run.Output))
        { PageName = "route" },
        new("lb", "user", PbmLevel.Operator, "Shows the server of a mail user with balance = user, and the reason.",
            [Required("name", "A login name."), Output],
            run => new MailboxConsole(run.Console).ShowUserAsync(run["name"], run.Output))
        { RowType = typeof(MailboxMessages.UserRow) },
        new("lb", "frontends", PbmLevel.Operator, "Shows the ports, host names, certificates and rules of each frontend.",
            [Output],
            run => new RouteConsole(run.Console).ShowFrontendsAsync(run.Output))
        { PageName = "frontends" },
    ];

    private static PbmCommand CreateRanking<TRow>(string name, TopSubject subject, string description) => new(
        "lb", name, PbmLevel.Operator, description,
        [
            WithShortSwitch("site", "Only this site or host name.") with { IsPositional = true },
            Optional("by", "Rank by requests, latency or errors.", "requests", "latency", "errors"),
            Optional("count", $"Number of rows, 1-{TopMessages.MaxRows}.", "20"),
            Output,
        ],
        run => new TopConsole(run.Console).ShowAsync(subject, run["site"], run["by"], run["count"], run.Output))
    { RowType = typeof(TRow), PageName = name };
}
