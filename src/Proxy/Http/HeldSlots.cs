using System.Collections.Concurrent;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.Http;

/// <summary>
/// The slots that the requests of one loop hold after their clients have left. No client slows these requests down, so their number is
/// limited. A node that is draining or stopping holds none, and a drained server only those of requests that may change something.
/// </summary>
internal sealed class HeldSlots(EventLoop loop) : IDisposable
{
    private const int MaxCount = 1024;

    private readonly HashSet<HeldSlot> _slots = [];

    /// <param name="isRead">True for a GET or HEAD.</param>
    public bool CanHold(LoopServer server, bool isRead) =>
        _slots.Count < MaxCount && !loop.Frontends.IsNodeStopping && !(isRead && server.Load.IsDrained);

    /// <param name="end">Ends the request, which must then call <see cref="Remove"/>.</param>
    public HeldSlot Add(Exchange exchange, FormerClient client, bool isRead, Action end)
    {
        var slot = new HeldSlot(loop.Frontends.NextSessionId(), exchange.Server!, client, isRead, exchange.Connection!.LastActive, end);
        _slots.Add(slot);
        slot.Server.Load.CountAbandoned(1);
        return slot;
    }

    public void Remove(HeldSlot slot)
    {
        _slots.Remove(slot);
        slot.Server.Load.CountAbandoned(-1);
        slot.Client.Untrack();
    }

    /// <summary>Adds those that match the filter to a list of sessions, because the servers' counts include them.</summary>
    public void List(SessionFilter filter, int max, ConcurrentBag<SessionInfo> into)
    {
        foreach (var slot in _slots.Where(slot => slot.Matches(filter)).Take(max))
            into.Add(slot.Describe(loop.Now));
    }

    /// <summary>Ends the requests that match the filter, and returns their number.</summary>
    public int Kill(SessionFilter filter) => EndAll(slot => slot.Matches(filter));

    public void OnDrain() => EndAll(slot => slot.IsRead && slot.Server.Load.IsDrained);

    public void Dispose() => EndAll(_ => true);

    private int EndAll(Func<HeldSlot, bool> matches)
    {
        var matching = _slots.Where(matches).ToList();
        matching.ForEach(slot => slot.End());
        return matching.Count;
    }
}

/// <param name="SentAt">Loop time in milliseconds.</param>
internal sealed record HeldSlot(long Id, LoopServer Server, FormerClient Client, bool IsRead, long SentAt, Action End)
{
    public bool Matches(SessionFilter filter) => (filter.Id ?? Id) == Id && (filter.Frontend ?? Client.Frontend) == Client.Frontend
        && (filter.Backend is null || filter.Backend == Server.Backend.Name)
        && (filter.Server is null || filter.Server == Server.Name);

    public SessionInfo Describe(long now) => new(
        Id, Client.Address.ToEndPoint(), Client.Frontend, Server.Backend.Name, Server.Name, SessionPhase.Response,
        TimeSpan.FromMilliseconds(now - SentAt), BytesIn: 0, BytesOut: 0)
    {
        IsAbandoned = true,
    };
}
