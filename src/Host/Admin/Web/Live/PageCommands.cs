using System.Net;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Host.Admin.Api;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Maintenance;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// Handles the live page's commands. <c>POST /order/NAME?…</c> runs the equivalent <c>pbm</c> command as the logged-in user. Thread-safe.
/// </summary>
/// <param name="console">Returns null while the node is not in service.</param>
internal sealed class PageCommands(Func<NodeConsole?> console, CsrfGuard guard, EventTally tally)
{
    private const string RankingLength = "10";

    private delegate Task<CommandResult> CommandHandler(NodeConsole console, Func<string, string> value);

    private static readonly Dictionary<string, CommandHandler> Handlers = new()
    {
        ["move"] = (node, value) => node.MoveVipAsync(value("vip"), value("node")),
        ["release"] = (node, value) => node.ReleaseVipAsync(value("vip")),
        ["drain"] = (node, value) => MaintenanceOf(node).DrainNodeAsync(value("node"), "no", "1s", "no"),
        ["undrain"] = (node, value) => node.UndrainAsync(value("node")),
        ["forget"] = (node, value) => node.ForgetNodeAsync(value("node")),
        ["frontend"] = (node, value) => node.SetFrontendAsync(value("frontend"), value("state")),
        ["server"] = (node, value) => node.SetServerAsync(value("backend"), value("server"), value("state"), value("weight")),
        ["kill"] = (node, value) => node.KillSessionsAsync("", "", value("backend"), value("server")),
    };

    public void MapEndpoints(WebApplication app)
    {
        foreach (var (name, handler) in Handlers)
            app.MapPost($"/order/{name}", context => ExecuteAsync(context, handler));
        // Read-only previews of what a command would do.
        app.MapGet("/plan.json", ServePlanAsync);
        app.MapGet("/explain.json", ServeExplanationAsync);
        app.MapGet("/errors.json", ServeErrorsAsync);
        app.MapGet("/frontends.json", ServeFrontendsAsync);
        app.MapGet("/route.json", ServeRouteTraceAsync);
        app.MapGet("/paths.json", context => ServeRankingAsync(context, TopSubject.Paths));
        app.MapGet("/clients.json", context => ServeRankingAsync(context, TopSubject.Clients));
    }

    private static MaintenanceConsole MaintenanceOf(NodeConsole node) => new(node, isInteractive: false, _ => { }, CancellationToken.None);

    private Task ServeRankingAsync(HttpContext context, TopSubject subject) => RespondToOperatorAsync(context, node =>
        new TopConsole(node).ShowAsync(subject, GetQueryValue(context, "site"), GetQueryValue(context, "by"), RankingLength, "json"));

    private Task ServeFrontendsAsync(HttpContext context) =>
        RespondToOperatorAsync(context, node => new RouteConsole(node).ShowFrontendsAsync("json"));

    private Task ServeRouteTraceAsync(HttpContext context) => RespondToOperatorAsync(context, node =>
        new RouteConsole(node).TraceAsync(GetQueryValue(context, "url"), "", "GET", RouteConsole.DefaultClient, "", "json"));

    private Task ServeErrorsAsync(HttpContext context) => RespondAsync(context, node =>
        new ErrorConsole(node, showsPaths: context.User.IsInRole(PageAuthentication.Operator)).ShowAsync(
            GetQueryValue(context, "site"),
            GetQueryValue(context, "frontend"),
            GetQueryValue(context, "backend"),
            GetQueryValue(context, "view"),
            "json"));

    // Responds only to operators, because read-only users may see neither the configuration nor what clients requested.
    private Task RespondToOperatorAsync(HttpContext context, Func<NodeConsole, Task<CommandResult>> query) =>
        context.User.IsInRole(PageAuthentication.Operator)
            ? RespondAsync(context, query)
            : WriteResponseAsync(context, StatusCodes.Status403Forbidden, "To see this, log in (see ha.admin.http.auth).");

    private Task ServePlanAsync(HttpContext context) =>
        RespondAsync(context, node => MaintenanceOf(node).PlanAsync(
            GetQueryValue(context, "lose"), GetQueryValue(context, "drain"), GetQueryValue(context, "join"), "json"));

    private Task ServeExplanationAsync(HttpContext context) =>
        RespondAsync(context, node => node.ExplainVipAsync(GetQueryValue(context, "vip"), "json"));

    private async Task ExecuteAsync(HttpContext context, CommandHandler handler)
    {
        if (guard.Validate(context) is { } reason)
        {
            tally.Increment("pages", "refused", "order");
            await WriteResponseAsync(context, StatusCodes.Status403Forbidden, reason);
            return;
        }

        await RespondAsync(
            context,
            node => handler(
                node.WithIssuer($"{CsrfGuard.UserOf(context)} from {AddressOf(context)}"), name => GetQueryValue(context, name)));
    }

    private async Task RespondAsync(HttpContext context, Func<NodeConsole, Task<CommandResult>> query)
    {
        var result = console() is { } node ? await query(node) : new CommandResult(false, "this node is not in service yet");
        RestApi.AddWarning(context.Response, result);
        await WriteResponseAsync(context, result.Ok ? StatusCodes.Status200OK : StatusCodes.Status409Conflict, result.Text);
    }

    private static async Task WriteResponseAsync(HttpContext context, int status, string text)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = text.StartsWith('[') ? "application/json" : "text/plain; charset=utf-8";
        await context.Response.WriteAsync(text);
    }

    private static IPAddress? AddressOf(HttpContext context) =>
        context.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : context.Connection.RemoteIpAddress;

    private static string GetQueryValue(HttpContext context, string name) => context.Request.Query[name].ToString();
}
