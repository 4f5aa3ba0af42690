using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Cache;

/// <summary>Serves and stores the responses of backends with a cache. A hit allocates nothing and takes no lock.</summary>
internal sealed class CacheStage(EventLoop loop, CacheRegistry registry) : RequestStage("cache")
{
    private readonly CacheResponder _responder = new(loop);
    private readonly FetchWaiters _waiters = new(loop);

    // Room for the URL, the client's headers, and the headers and the target that rules have written.
    private CacheRequest Request => field ??= new CacheRequest(4 * loop.Memory.BufferSize);

    public override StageResult OnRequest(RequestContext request) =>
        request.BackendRules is { HasCache: true } && registry.Find(request.Backend!.Name) is { } cache
            ? LookUp(request, cache)
            : StageResult.Continue;

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (request.Cache.Result == CacheResult.None || response.Head.IsInterim)
            return;
        if (request.Interceptor is CacheMiss { Fetch: var fetch })
        {
            request.Cache.NotStored = fetch.NotStored;
            if (fetch.IsReceiving)
                request.ResponseFilters.Add(new ReadAhead(loop.Memory, fetch));
        }

        // RFC 9111 section 4.4.
        var isSafe = request.Head.Method is RequestMethod.Get or RequestMethod.Head or RequestMethod.Options or RequestMethod.Trace;
        if (!isSafe && response.Head.Status < 400 && Request.TryLoad(request))
            registry.Find(request.Backend!.Name)?.Invalidate(Request.Url);
        // As a change, so that a response rule can remove it.
        response.Changes ??= request.BeginResponseChanges();
        response.Changes.Headers.TryAppend(CacheStatusHeader.Get(request.Cache.Result, request.Cache.NotStored));
    }

    /// <summary>A request without its client has no TLS details for a PROXY header, and no authenticated connection.</summary>
    private static bool CanRefreshInBackground(RequestContext context, CacheRequest request) =>
        request.Audience != Audience.Authenticated
        && context.Backend!.Settings is ServerPool pool
        && pool.Servers.All(server => server.SendProxy == ProxyHeader.None);

    /// <summary>Reads the Cache-Control that the <c>headers</c> of the site and its paths will give the response.</summary>
    private static NotStoredReason FindSiteObstacle(RequestContext context)
    {
        var value = context.SiteHeaders?.CacheControl;
        for (var i = context.Paths.Additions.Count - 1; i >= 0; i--)
            value = context.Paths.Additions[i].Rules?.OwnHeaders?.CacheControl ?? value;
        var directives = default(CacheDirectives);
        directives.Add(value);
        if (directives.NoStore)
            return NotStoredReason.NoStore;
        return directives.Private ? NotStoredReason.Private : NotStoredReason.None;
    }

    private StageResult LookUp(RequestContext context, ResponseCache cache)
    {
        var head = context.Head;
        if (head.Method is not (RequestMethod.Get or RequestMethod.Head))
            return Bypass(context, cache, NotStoredReason.Method);
        if (head.Body != BodyKind.None || head.RequestsUpgrade || !Request.TryLoad(context) || Request.NeedsServer)
            return Bypass(context, cache, NotStoredReason.Request);
        // The cache may by now have responses of servers that the request's own configuration does not name.
        if (context.Backend is { IsRetired: true })
            return Bypass(context, cache, NotStoredReason.Request);
        if (FindSiteObstacle(context) is not NotStoredReason.None and var obstacle)
            return Bypass(context, cache, obstacle);
        var stored = cache.Find(Request, loop.Memory.HeadBuffer, out var vary);
        if (context.Client.Trace is { } trace)
            return Explain(context, cache, stored, trace);
        if (stored is not null && FindUse(context, cache, stored) is not CacheResult.None and var result)
            return Serve(context, cache, stored, result);
        var anonymous = FindAnonymous(cache);
        return anonymous is not null && context.Backend!.ServerCount == 0
            ? Serve(context, cache, anonymous, CacheResult.StaleIfDown)
            : Fetch(context, cache, stored, vary, anonymous);
    }

    /// <summary>
    /// Returns the page that a client with cookies gets in an outage, or null. A redirect or an error would mislead a logged-in user.
    /// </summary>
    private StoredResponse? FindAnonymous(ResponseCache cache) =>
        Request.Audience == Audience.Identified
        && cache.Find(Request, loop.Memory.HeadBuffer, out _, isAnonymous: true) is { Policy.Status: 200 } page
        && page.MayServeStale(CacheResult.StaleIfDown, loop.Now, cache.Settings)
            ? page
            : null;

    /// <summary>Returns why a response can be served without asking a server, or None.</summary>
    private CacheResult FindUse(RequestContext context, ResponseCache cache, StoredResponse stored)
    {
        if (stored.GetTimeToLive(loop.Now, cache.Settings) > 0)
            return CacheResult.Hit;
        var failure = context.Cache.Waits > 0 ? stored.LastFailure : CacheResult.None;
        if (context.Backend!.ServerCount == 0)
            failure = CacheResult.StaleIfDown;
        return stored.MayServeStale(failure, loop.Now, cache.Settings) ? failure : CacheResult.None;
    }

    /// <summary>Returns why an expired response can be served while another request refreshes it, or None.</summary>
    private CacheResult FindUseDuringFetch(ResponseCache cache, StoredResponse? stale)
    {
        if (stale is null)
            return CacheResult.None;
        if (stale.MayServeStale(CacheResult.StaleWhileRevalidate, loop.Now, cache.Settings))
            return CacheResult.StaleWhileRevalidate;
        var failure = stale.LastFailure;
        return stale.MayServeStale(failure, loop.Now, cache.Settings) ? failure : CacheResult.None;
    }

    private StageResult Fetch(RequestContext context, ResponseCache cache, StoredResponse? stale, byte[] vary, StoredResponse? anonymous)
    {
        var use = FindUseDuringFetch(cache, stale);
        var isShared = Request.CanFill
            && (use != CacheResult.None || (cache.Unshared.Find(Request) is null && FetchWaiters.MayWait(context)));
        var fetch = new CacheFetch(loop, cache, Request.Copy(), stale, context.Http.Settings.RequestIdHeader)
        {
            LockKey = isShared ? CreateLockKey(vary) : null,
            PassTime = isShared && use == CacheResult.None ? _waiters.GetPassTime(context) : long.MaxValue,
            HasInternalPaths = context.Site is { HasInternalPaths: true },
        };
        if (fetch.BeginOrJoin() is { } leader)
            return use == CacheResult.None ? _waiters.Wait(context, leader) : Serve(context, cache, stale!, use);

        // Another loop may have completed the same fetch since the lookup.
        if (isShared && cache.Find(Request, loop.Memory.HeadBuffer, out _) is { } newer && newer != stale)
        {
            fetch.Release();
            return LookUp(context, cache);
        }

        var canRefresh = stale is not null && CanRefreshInBackground(context, Request);
        var isInBackground = isShared && canRefresh && use != CacheResult.None
            && (use == CacheResult.StaleWhileRevalidate || stale!.IsSlow);
        if (isInBackground)
            context.BackgroundReceiver = fetch;
        else
            context.Interceptor = new CacheMiss(loop, context, fetch, _responder, anonymous, canRefresh);
        context.Cache.Result = stale is null ? CacheResult.Miss : CacheResult.Expired;
        fetch.Revalidates = stale is not null && Preconditions.TryAddValidators(context, stale);
        if (isShared && !fetch.Revalidates)
            Preconditions.Remove(context);
        return isInBackground ? Serve(context, cache, stale!, use) : StageResult.Continue;
    }

    private byte[]? CreateLockKey(byte[] vary)
    {
        var writer = new HeadWriter(loop.Memory.HeadBuffer);
        writer.Add(Request.Url);
        writer.Add((byte)Request.Audience);
        Request.WriteSelector(ref writer, vary);
        return writer.Overflowed ? null : writer.Written.ToArray();
    }

    private StageResult Serve(RequestContext context, ResponseCache cache, StoredResponse stored, CacheResult result)
    {
        context.Cache.Result = result;
        cache.Counters.Count(loop.Index, result);
        return _responder.Respond(context, Request, stored);
    }

    private StageResult Bypass(RequestContext context, ResponseCache cache, NotStoredReason reason)
    {
        if (context.Client.Trace is { } trace)
        {
            trace.Add(Name, $"bypass: {reason.GetName()}");
            return StageResult.Continue;
        }

        context.Cache.Result = CacheResult.Bypass;
        context.Cache.NotStored = reason;
        cache.Counters.Count(loop.Index, CacheResult.Bypass);
        cache.Counters.Count(loop.Index, reason);
        return StageResult.Continue;
    }

    private StageResult Explain(RequestContext context, ResponseCache cache, StoredResponse? stored, RouteTrace trace)
    {
        var note = cache.Unshared.Find(Request) is { } reason and not NotStoredReason.None
            ? $"; the last response was not stored: {reason.GetName()}"
            : "";
        if (context.Backend!.ServerCount == 0 && FindAnonymous(cache) is { } anonymous && anonymous != stored
            && (stored is null || FindUse(context, cache, stored) == CacheResult.None))
        {
            trace.Add(Name, "stale-if-down: the response for clients without cookies");
            return context.Respond(anonymous.Head, reason: "the response is in the cache");
        }

        if (stored is null)
        {
            trace.Add(Name, $"miss{note}");
            return StageResult.Continue;
        }

        var seconds = stored.GetTimeToLive(loop.Now, cache.Settings) / 1000;
        var use = FindUse(context, cache, stored);
        if (use == CacheResult.None && stored.MayServeStale(CacheResult.StaleWhileRevalidate, loop.Now, cache.Settings))
            use = CacheResult.StaleWhileRevalidate;
        trace.Add(Name, use switch
        {
            CacheResult.Hit => $"hit: fresh for another {seconds} s",
            CacheResult.None => $"expired {-seconds} s ago{note}",
            _ => $"{use.GetName()}: expired {-seconds} s ago{note}",
        });
        return use == CacheResult.None ? StageResult.Continue : context.Respond(stored.Head, reason: "the response is in the cache");
    }
}
