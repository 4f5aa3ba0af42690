using System.Collections.Concurrent;
using System.Net;
using Akka.Actor;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace HaActors.Host.Admin.Api;

/// <summary>Serves the commands of pbm under <c>/v1</c>, to clients whose token has been verified. Thread-safe.</summary>
/// <param name="currentNode">Returns null while the node is not in service.</param>
internal sealed class RestApi(IReadOnlyList<PbmCommand> commands, Func<ManagedNode?> currentNode, EntityTags tags)
{
    public const string DescriptionPath = $"{ApiOperation.Root}/openapi.json";

    /// <summary>The response header that warns the client that the returned table is incomplete.</summary>
    public const string WarningHeader = "X-Warning";

    private const int MaxProgressLines = 1000;

    private readonly ApiOperation[] _operations = [.. commands.Select(command => new ApiOperation(command))];

    /// <param name="endStreams">Signaled when the tokens change or the server stops.</param>
    public async Task HandleAsync(HttpContext context, ApiToken token, CancellationToken endStreams)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            await RouteAsync(context, token, endStreams);
        }
        catch (Exception e) when (!context.Response.HasStarted && ToApiException(e) is { } problem)
        {
            await context.Response.SendProblemAsync(problem);
        }
    }

    /// <exception cref="ApiException">The command has failed.</exception>
    public static CommandResult EnsureSuccess(CommandResult result, params string[] progress) => result.Ok
        ? result
        : throw new ApiException(StatusOf(result), result.Text, progress) { Result = result };

    private static int StatusOf(CommandResult failure) => failure switch
    {
        { IsForbidden: true } => Status403Forbidden,
        { IsTransient: true } => Status503ServiceUnavailable,
        _ => Status422UnprocessableEntity,
    };

    private static ApiException? ToApiException(Exception e) => e switch
    {
        ApiException problem => problem,
        BadHttpRequestException bad => new(bad.StatusCode, bad.Message),
        AskTimeoutException => new(Status503ServiceUnavailable, e.Message),
        _ => null,
    };

    private async Task RouteAsync(HttpContext context, ApiToken token, CancellationToken endStreams)
    {
        var path = context.Request.Path.Value;
        if (path == DescriptionPath)
        {
            RequireMethod(context, HttpMethods.Get);
            await context.Response.SendAsync(OpenApiDescription.Create(_operations));
            return;
        }

        var operation = Array.Find(_operations, known => known.Path == (path == EventStream.Path ? EventStream.QueryPath : path))
            ?? throw new ApiException(Status404NotFound, $"there is no such operation; {DescriptionPath} lists all operations");
        RequireMethod(context, operation.Method);
        var node = Authorize(context, token, operation.Command);
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = ConfigLoader.MaxLength;
        var switches = await operation.ReadSwitchesAsync(context.Request);
        if (path == EventStream.Path)
            await EventStream.SendAsync(context, operation.Command, node, switches, endStreams);
        else if (operation.IsQuery)
            await HandleQueryAsync(context, operation.Command, node, switches);
        else
            await HandleChangeAsync(context, operation.Command, node, switches);
    }

    private ManagedNode Authorize(HttpContext context, ApiToken token, PbmCommand command)
    {
        var scope = token.IsLimited ? new TokenScope(token) : null;
        if (scope is not null && command is { Level: > PbmLevel.User, CheckScope: null })
            throw new ApiException(Status403Forbidden, $"{command} is refused, because {scope}");
        if (scope is null && !command.IsPermittedAt(token.Level))
            throw new ApiException(Status403Forbidden, $"{command} needs ha.admin.http.tokens.{token.Name}.level = {command.LevelText}");

        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        if (command.NeedsAuthentication && !context.Request.IsHttps && !IPAddress.IsLoopback(address))
            throw new ApiException(Status403Forbidden, $"{command} from another machine needs TLS; set ha.admin.http.certificate");

        var node = currentNode() ?? throw new ApiException(Status503ServiceUnavailable, "this node is not in service yet");
        var audience = token.Level < PbmLevel.Operator ? Audience.Token : Audience.Operator;
        var origin = new CommandOrigin($"token {token.Name} from {address}", IsAuthenticated: true);
        return node with { Origin = origin with { Audience = new(audience), Scope = scope } };
    }

    /// <summary>Puts the warning of a result into a header, because the body is JSON.</summary>
    public static void AddWarning(HttpResponse response, CommandResult result)
    {
        if (result.Warning is { } warning)
            response.Headers[WarningHeader] = string.Concat(warning.Select(c => c is >= ' ' and <= '~' ? c : ' '));
    }

    private async Task HandleQueryAsync(HttpContext context, PbmCommand command, ManagedNode node, List<(string, string)> switches)
    {
        // Read the ETag before the table. If a change happens in between, the client gets an outdated tag and its conditional write safely
        // fails.
        var tag = await tags.GetCurrentTagAsync(command, node);
        var result = EnsureSuccess(await command.RunAsync(node, switches, _ => { }, context.RequestAborted));
        context.Response.Headers.ETag = tag;
        AddWarning(context.Response, result);
        context.Response.ContentType = ApiResponses.ContentType;
        await context.Response.WriteAsync(result.Text + "\n");
    }

    private async Task HandleChangeAsync(HttpContext context, PbmCommand command, ManagedNode node, List<(string, string)> switches)
    {
        var progress = new ConcurrentQueue<string>();
        var result = await tags.RunIfMatchAsync(
            context.Request.Headers.IfMatch, command, node, () => command.RunAsync(node, switches, Report, context.RequestAborted));
        // If there is nothing to undo, pbm reports the command as failed. The API reports success in that case, so that a client can safely
        // repeat a call.
        if (result.Changed != false)
            EnsureSuccess(result, [.. progress]);
        await context.Response.SendAsync(new ChangeResponse(result.Changed ?? true, result.Text, [.. progress], [.. result.Unreached])
        {
            Differs = result.Differs,
            Verdict = result.Verdict,
            Canary = result.Canary,
            Warnings = result.Warning?.Split('\n'),
        });

        void Report(string line)
        {
            progress.Enqueue(line);
            if (progress.Count > MaxProgressLines)
                progress.TryDequeue(out _);
        }
    }

    private static void RequireMethod(HttpContext context, string method)
    {
        if (context.Request.Method == method)
            return;
        context.Response.Headers.Allow = method;
        throw new ApiException(Status405MethodNotAllowed, $"this operation needs the method {method}");
    }
}
