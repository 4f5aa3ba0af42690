using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>
/// A client that waits for its own fetch. It receives the expired response if the server confirms that, fails or hangs. In an outage, a
/// client with cookies receives the response for anonymous clients if it has none of its own.
/// </summary>
/// <param name="anonymous">The response for anonymous clients, or null.</param>
/// <param name="mayGiveUp">False if the response cannot be refreshed in the background, so that this client must wait for it.</param>
internal sealed class CacheMiss(
    EventLoop loop, RequestContext context, CacheFetch fetch, CacheResponder responder, StoredResponse? anonymous, bool mayGiveUp)
    : IResponseInterceptor
{
    // A short lock-timeout must not turn an ordinary page into a hung one.
    private const long MinTimeoutMilliseconds = 1000;

    private readonly long _startedAt = loop.Now;
    private bool _isDecided;
    private bool _isOverdue;
    private bool _isDetached;

    public CacheFetch Fetch => fetch;

    // A client with cookies is held while a server restarts, because the anonymous page is only the last resort.
    public bool CanReplaceFailure => !_isDecided && fetch.MayServeStale(CacheResult.StaleIfDown);

    // A personal page may merely be slow, so the anonymous one never replaces it early.
    public long Deadline => mayGiveUp && CanReplaceFailure ? _startedAt + Timeout : long.MaxValue;

    private ResponseCache Cache => fetch.Cache;

    private long Timeout => Math.Max((long)Cache.Settings.LockTimeout.TotalMilliseconds, MinTimeoutMilliseconds);

    public bool TryReplaceResponse(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        _isDecided = true;
        // The request may have used a server connection on which its client had authenticated.
        if (context.HasLogin)
            fetch.Request.OnLogin();
        fetch.OnHead(head, bytes);
        if (fetch.Confirmed is { } confirmed)
            return Respond(confirmed, CacheResult.Revalidated);
        if (fetch.HasFailed)
            return Respond(fetch.Stale!, CacheResult.StaleIfError);
        // An error may concern only this user, so only the operator can declare it an outage, and never for status 500.
        return head.Status is >= 502 and <= 504 && Cache.Settings.StaleIfError > TimeSpan.Zero && !fetch.IsReceiving
            && MayServeAnonymous(CacheResult.StaleIfError) && Respond(anonymous!, CacheResult.StaleIfError);
    }

    public bool TryReplaceFailure()
    {
        if (_isDecided)
            return false;
        var isOverdue = loop.Now >= Deadline;
        _isDecided = true;
        if (isOverdue && fetch.Stale is { } stale)
        {
            stale.IsSlow = true;
            stale.LastFailure = CacheResult.StaleIfDown;
            _isOverdue = true;
        }
        else
        {
            fetch.OnFailure();
        }

        return FindReplacement() is { } replacement && Respond(replacement, CacheResult.StaleIfDown);
    }

    // Until its head shows that it is stored, only a response for anonymous clients is likely to be worth the server's work.
    public IResponseReceiver? Detach()
    {
        var isPromising = !_isDecided && fetch is { LockKey: not null, Request.Audience: Audience.Anonymous }
            && !context.Backend!.Settings.Balancing.AbortOnClose;
        _isDetached = fetch.IsReceiving || isPromising || (_isOverdue && fetch.Request.CanFill);
        return _isDetached ? fetch : null;
    }

    public void Release()
    {
        if (!_isDetached)
            fetch.Release();
        context.Cache.NotStored = fetch.NotStored;
        Cache.Counters.Count(loop.Index, context.Cache.Result);
    }

    private StoredResponse? FindReplacement()
    {
        if (fetch.MayServeStale(CacheResult.StaleIfDown))
            return fetch.Stale;
        return MayServeAnonymous(CacheResult.StaleIfDown) ? anonymous : null;
    }

    private bool MayServeAnonymous(CacheResult reason) =>
        !context.HasLogin && anonymous?.MayServeStale(reason, loop.Now, Cache.Settings) == true;

    private bool Respond(StoredResponse stored, CacheResult result)
    {
        context.Cache.Result = result;
        responder.Respond(context, fetch.Request, stored);
        return true;
    }
}
