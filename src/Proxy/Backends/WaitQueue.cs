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

    /// <summary>Removes the entry from its queue.</summary>
    public void Cancel() => Queue?.Remove(this);
}

/// <summary>
/// A FIFO queue of one loop's exchanges that wait for a particular server or for any server of a backend. Used by one thread.
/// </summary>
/// <param name="shared">Publishes the queue's state to the other loops.</param>
/// <param name="loop">The loop's index.</param>
internal sealed class WaitQueue(SharedQueueState shared, int loop)
{
    private readonly LinkedList<QueueTicket> _tickets = [];

    public QueueTicket? First => _tickets.First?.Value;

    /// <returns>The position across the queues of all loops, starting at 1 as in HAProxy's log.</returns>
    public int Add(QueueTicket ticket)
    {
        ticket.Queue = this;
        _tickets.AddLast(ticket.Node);
        var position = shared.Count + 1;
        shared.AddWaiter(loop, First!.Since);
        return position;
    }

    public void Remove(QueueTicket ticket)
    {
        ticket.Queue = null;
        _tickets.Remove(ticket.Node);
        shared.RemoveWaiter(loop, First?.Since ?? long.MaxValue);
    }
}
