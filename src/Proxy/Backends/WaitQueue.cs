namespace HaActors.Proxy.Backends;

/// <summary>The queue entry of an <see cref="Exchange"/>. It is reused, so queueing allocates nothing.</summary>
internal sealed class QueueTicket(Exchange exchange)
{
    internal WaitQueue? Queue;

    internal LinkedListNode<QueueTicket> Node => field ??= new LinkedListNode<QueueTicket>(this);

    public Exchange Exchange => exchange;

    /// <summary>The backend of the configuration under which the exchange began.</summary>
    public LoopBackend Backend => exchange.Backend!;

    public QueueTicket? Next => Node.Next?.Value;

    /// <summary>The loop time of arrival, in milliseconds.</summary>
    public long Since { get; set; }

    /// <summary>When the client got its pass from a waiting room, in Unix milliseconds; 0 without a pass.</summary>
    public long PassTime { get; set; }

    /// <summary>True while it is queued for a request that may get the waiting page.</summary>
    public bool IsNavigation { get; set; }

    public bool HasPass => PassTime != 0;

    /// <summary>The lowest is served first: the passes by age, and then the others by arrival.</summary>
    public long Rank => HasPass ? long.MinValue + PassTime : Since;

    /// <summary>Removes the entry from its queue.</summary>
    public void Cancel() => Queue?.Remove(this);
}

/// <summary>
/// One loop's exchanges that wait for a particular server or for any server of a backend. Those with a pass are at the front, the oldest
/// first. The others follow in FIFO order. Used by one thread.
/// </summary>
/// <param name="shared">Publishes the queue's state to the other loops.</param>
/// <param name="loop">The loop's index.</param>
internal sealed class WaitQueue(SharedQueueState shared, int loop)
{
    private readonly LinkedList<QueueTicket> _tickets = [];
    private QueueTicket? _firstWithoutPass;

    public QueueTicket? First => _tickets.First?.Value;

    private QueueHeads Heads => new(First?.Rank ?? long.MaxValue, _firstWithoutPass?.Rank ?? long.MaxValue);

    /// <param name="isReserved">True for a turn that is reserved for exchanges without a pass.</param>
    public QueueTicket? GetFirst(bool isReserved) => isReserved ? _firstWithoutPass : First;

    /// <returns>The position across the queues of all loops, starting at 1 as in HAProxy's log.</returns>
    public int Add(QueueTicket ticket)
    {
        ticket.Queue = this;
        Link(ticket);
        var position = shared.Count + 1;
        shared.AddWaiter(loop, Heads);
        return position;
    }

    public void Remove(QueueTicket ticket)
    {
        ticket.Queue = null;
        ticket.IsNavigation = false;
        Unlink(ticket);
        shared.RemoveWaiter(loop, Heads);
    }

    /// <summary>Moves a ticket among those with a pass. Other loops see it as a waiter throughout, so no wake-up is lost.</summary>
    public void GivePass(QueueTicket ticket, long time)
    {
        Unlink(ticket);
        ticket.PassTime = time;
        Link(ticket);
        shared.Publish(loop, Heads);
    }

    /// <summary>Estimates whether at least this many exchanges are served before the ticket. This queue is the sample.</summary>
    /// <param name="total">The exchanges in all queues of the backend.</param>
    public bool HasAhead(QueueTicket ticket, long count, long total)
    {
        long ahead = 0;
        for (var node = ticket.Node.Previous; node is not null; node = node.Previous)
        {
            if (++ahead * total >= count * _tickets.Count)
                return true;
        }

        return false;
    }

    private void Link(QueueTicket ticket)
    {
        if (ticket.HasPass && FindSuccessor(ticket) is { } next)
            _tickets.AddBefore(next.Node, ticket.Node);
        else
            _tickets.AddLast(ticket.Node);
        if (!ticket.HasPass)
            _firstWithoutPass ??= ticket;
    }

    private void Unlink(QueueTicket ticket)
    {
        if (ticket == _firstWithoutPass)
            _firstWithoutPass = ticket.Next;
        _tickets.Remove(ticket.Node);
    }

    // Most passes are at one of the ends: they belong to admitted visitors or to new ones.
    private QueueTicket? FindSuccessor(QueueTicket ticket)
    {
        var lastWithPass = _firstWithoutPass is null ? _tickets.Last : _firstWithoutPass.Node.Previous;
        if (lastWithPass is null || lastWithPass.Value.PassTime <= ticket.PassTime)
            return _firstWithoutPass;
        var next = First!;
        while (next.PassTime <= ticket.PassTime)
            next = next.Next!;
        return next;
    }
}

/// <summary>The <see cref="QueueTicket.Rank"/> of the first tickets of a queue; <see cref="long.MaxValue"/> for none.</summary>
internal readonly record struct QueueHeads(long First, long FirstWithoutPass);
