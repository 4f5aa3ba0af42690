using HaActors.Proxy.Backends;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Gives an admitted request to the servers of the route that a rule has named. It keeps the rules of its site or path.</summary>
internal sealed class NamedRouteStage() : RequestStage("route")
{
    private readonly StickLookup _stick = new();

    public override StageResult OnRequest(RequestContext request)
    {
        if (request.BackendRules?.Routes is null)
            return StageResult.Continue;
        if (request.Paths.NamedRoute is not LoopBackend route)
        {
            request.Client.Trace?.Add(Name, request.Paths.HasRouteName ? "none has that name" : "none is selected");
        }
        else if (route is { ServerCount: 0, Settings.Http.Route.FallsBack: true } && !IsBound(request, route))
        {
            request.Client.Trace?.Add(Name, $"{route.Settings.Title} has no usable server, and falls back");
        }
        else
        {
            request.Client.Trace?.Add(Name, route.Settings.Title);
            request.UseServersOf(route);
        }

        return StageResult.Continue;
    }

    /// <summary>True if the client has a session on a server that is draining.</summary>
    private bool IsBound(RequestContext request, LoopBackend route)
    {
        if (route.Pool.IsEmpty)
            return false;
        _stick.Find(route, request.View(request.ChangesIfAny));
        return (_stick.Server ?? route.Cookie?.FindServer(request.Head, request.Bytes, route)) is not null;
    }
}
