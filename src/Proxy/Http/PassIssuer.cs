using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Content;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Http;

/// <summary>
/// Adds passes to the servers' responses while a waiting room is in use, so that admitted visitors stay admitted. A response that a shared
/// cache may store gets none: the cache would hand the pass to everybody, or refuse the response because of it.
/// </summary>
internal static class PassIssuer
{
    // For the passes and the headers that follow them.
    private const int ReservedBytes = 1024;

    /// <summary>Call it for the final response to a request that has a <see cref="WaitingVisit.Room"/>.</summary>
    /// <param name="writer">Has the status line, and all headers that concern caches.</param>
    public static void AddPasses(RequestContext request, Exchange exchange, int status, scoped ref HeadWriter writer)
    {
        ref var visit = ref request.Waiting;
        var loop = exchange.Backend!.Loop;
        var isInUse = WaitingRoomRule.IsInUse(visit, exchange, loop.Now);
        // A crawl that fills the queue opens no room as long as all browsers have passes.
        var mayRenew = visit.Pass.IssuedAt != 0 && (isInUse || exchange.Backend.Slots.CountQueued(out _) > 0);
        if (!(isInUse || mayRenew) || status >= 500 || request.BackendRules?.PassCookie is not { } cookie
            || writer.Overflowed || writer.Length + ReservedBytes > loop.Memory.HeadBuffer.Length)
        {
            return;
        }

        var lines = writer.Written[(writer.Written.IndexOf((byte)'\n') + 1)..];
        if (SharedCaching.MayStore(request.Head.Method, status, lines))
            return;
        var key = loop.Layers.Get<TicketKeyRing>().Current;
        var now = loop.UnixNow;
        var isTls = request.Client.IsTls;
        if (isInUse && FindRedirectTarget(request, status, lines) is { } target)
        {
            // A chain of redirects gets no more time.
            var redirect = visit.RedirectPass.IssuedAt == 0 ? WaitingPass.Create(now) : visit.RedirectPass;
            cookie.WriteSetCookieFor(target, ref writer, key, redirect, isTls);
        }

        if (mayRenew && visit.Pass.Renew(WaitingPass.AdmittedAge, key, now) is { } renewed)
        {
            cookie.WriteSetCookie(ref writer, key, renewed, isTls);
        }
        else if (visit is { MayGetPage: true, HasPriority: false, Pass.IssuedAt: 0 })
        {
            visit.Room!.CountPass();
            cookie.WriteSetCookie(ref writer, key, WaitingPass.Create(now - (loop.Now - visit.ArrivedAt)), isTls);
        }
    }

    /// <summary>Returns null unless the response redirects a form, or a request that has followed such a redirect.</summary>
    private static ulong? FindRedirectTarget(RequestContext request, int status, ReadOnlySpan<byte> lines)
    {
        var head = request.Head;
        if (status is not (301 or 302 or 303 or 307 or 308)
            || (head.Method != RequestMethod.Post && request.Waiting.RedirectPass.IssuedAt == 0)
            || !HeaderLines.TryFind(lines, "location"u8, out var location))
        {
            return null;
        }

        head.TryGetValue(request.Bytes, "host"u8, out var host);
        return RedirectTarget.Resolve(location, host, head.Path(request.Bytes), head.Query(request.Bytes));
    }
}
