using Akka.Actor;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Traffic;

/// <summary>Waits until children have acted on all earlier messages. Runs in the traffic supervisor's context.</summary>
internal sealed class ChildFlushes(IActorRef supervisor)
{
    // A child that fails never replies. The barrier then times out, and its entry is dropped after this many later ones.
    private const int MaxPending = 10_000;

    private readonly Dictionary<long, PendingFlush> _pending = [];
    private long _lastId;

    public void Begin(IEnumerable<IActorRef> children, Action onFlushed)
    {
        var awaited = children.ToHashSet();
        if (awaited.Count == 0)
        {
            onFlushed();
            return;
        }

        var flush = new TrafficMessages.Flush(++_lastId);
        _pending[flush.Id] = new PendingFlush(awaited, onFlushed);
        _pending.Remove(flush.Id - MaxPending);
        foreach (var child in awaited)
            child.Tell(flush, supervisor);
    }

    public void OnReply(TrafficMessages.Flush flush, IActorRef child)
    {
        if (!_pending.TryGetValue(flush.Id, out var pending))
            return;
        pending.Awaited.Remove(child);
        if (pending.Awaited.Count > 0)
            return;
        _pending.Remove(flush.Id);
        pending.OnFlushed();
    }

    private sealed record PendingFlush(HashSet<IActorRef> Awaited, Action OnFlushed);
}
