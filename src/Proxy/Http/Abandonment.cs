using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;

namespace HaActors.Proxy.Http;

/// <summary>Decides whether a request keeps its server's slot after its client has left.</summary>
/// <param name="IsRead">True for a GET or HEAD, for which no drain waits.</param>
internal readonly record struct Abandonment(AbandonAction Action, bool IsRead)
{
    public static readonly Abandonment Closing = new(AbandonAction.Close, IsRead: false);

    public static Abandonment Of(HttpRequest request, Exchange exchange)
    {
        if (request.Context is not { } context || exchange.Backend is not { Settings.Http: var pool })
            return Closing;
        if (request.IsSubrequest)
            return new(pool.OnAbandoned, IsRead: true);
        // A path can use the slots of its site with an action of its own.
        var action = context.BackendRules?.OnAbandoned ?? pool.OnAbandoned;
        // Most servers hold a quiet event stream without a worker, and some never notice the half-close. PHP always needs a worker.
        if (action == AbandonAction.HalfClose && pool.Php is null && BrowserContent.RequestsEvents(context))
            return Closing;
        return new(action, IsRead: context.Head.Method is RequestMethod.Get or RequestMethod.Head);
    }

    /// <summary>Call it for a request that has been sent completely, and has no response yet.</summary>
    public bool KeepsSlot(Exchange exchange)
    {
        if (Action == AbandonAction.Close || exchange is not { State: ExchangeState.Open, HasSlot: true, Connection: { } connection })
            return false;
        // The request's HTTP/2 stream is half-closed already, so only a reset can notify its server.
        if (Action == AbandonAction.HalfClose && connection.IsStream)
            return false;
        var loop = exchange.Backend!.Loop;
        return connection.Server.MaxConnections != ServerLoad.NoLimit
            && loop.Now < connection.LastActive + exchange.ServerTimeout()
            && loop.Layers.Get<HeldSlots>().CanHold(connection.Server, IsRead);
    }
}
