using HaActors.Config;
using HaActors.Host.Admin.Commands;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The <c>lb</c> commands that explain errors and routing.</summary>
internal static class DiagnosisPalette
{
    public static readonly PbmCommand[] Commands =
    [
        new("lb", "errors", PbmLevel.Operator, "Shows the recent errors of all nodes by status, cause and server.",
            [
                WithShortSwitch("frontend", "Filter by frontend."),
                WithShortSwitch("backend", "Filter by backend."),
                Optional("view", "summary, or requests for the latest failed requests with their IDs.", "summary", "requests"),
                Output,
            ],
            run => new ErrorConsole(run.Console).ShowAsync(run["frontend"], run["backend"], run["view"], run.Output)),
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
                run["url"], run["frontend"], run["method"], run["client"], run["header"], run.Output)),
        new("lb", "frontends", PbmLevel.Operator, "Shows the ports, host names, certificates and rules of each frontend.",
            [Output],
            run => new RouteConsole(run.Console).ShowFrontendsAsync(run.Output)),
    ];
}
