using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>A client that waits for its own fetch. It receives the expired response if the server confirms that or fails.</summary>
/// <param name="loop">The index of the client's loop.</param>
internal sealed class CacheMiss(RequestContext context, CacheFetch fetch, CacheResponder responder, CacheCounterCells counters, int loop)
    : IResponseInterceptor
{
    private bool _isDecided;

    public CacheFetch Fetch => fetch;

    public bool CanReplaceFailure => !_isDecided && fetch.MayServeStale(CacheResult.StaleIfDown);

    public bool TryReplaceResponse(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        _isDecided = true;
        // The request may have used a server connection on which its client had authenticated.
        if (context.HasLogin)
            fetch.Request.Audience = Audience.Authenticated;
        fetch.OnHead(head, bytes);
        if (fetch.Confirmed is { } confirmed)
            return Respond(confirmed, CacheResult.Revalidated);
        return fetch.HasFailed && Respond(fetch.Stale!, CacheResult.StaleIfError);
    }

    public bool TryReplaceFailure()
    {
        if (_isDecided)
            return false;
        _isDecided = true;
        fetch.OnFailure();
        return fetch.MayServeStale(CacheResult.StaleIfDown) && Respond(fetch.Stale!, CacheResult.StaleIfDown);
    }

    public void Release()
    {
        fetch.Release();
        context.Cache.NotStored = fetch.NotStored;
        counters.Count(loop, context.Cache.Result);
    }

    private bool Respond(StoredResponse stored, CacheResult result)
    {
        context.Cache.Result = result;
        responder.Respond(context, fetch.Request, stored);
        return true;
    }
}
