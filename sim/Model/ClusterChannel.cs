namespace HaActors.Sim.Model;

/// <summary>One direction of a cluster connection. Like TCP, it keeps the order and retransmits with exponential backoff.</summary>
internal sealed class ClusterChannel(ActorHost sender, ActorHost receiver)
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromMilliseconds(3200);

    private readonly Queue<Action> _unsent = new();
    private TimeSpan _timeout = MinTimeout;

    /// <summary>Akka ignores an actor system for good once it has been removed from the cluster.</summary>
    public bool IsQuarantined => sender.Member.HasRemoved(receiver) || receiver.Member.HasRemoved(sender);

    /// <param name="deliver">Runs in the receiving process.</param>
    public void Send(Action deliver)
    {
        if (receiver.Scope.HasEnded || IsQuarantined)
            return;

        _unsent.Enqueue(deliver);
        var simulation = sender.Site.Simulation;
        if (_unsent.Count == 1)
            simulation.After(TimeSpan.FromMicroseconds(200 + (long)(simulation.Draw((ulong)receiver.Self.Uid) % 2000)), Transmit);
    }

    private void Transmit()
    {
        if (!sender.Site.Lan.DeliversToClusterPort(sender.Machine, receiver.Machine))
        {
            sender.Site.Simulation.After(_timeout, Transmit);
            _timeout = _timeout < MaxTimeout ? _timeout * 2 : MaxTimeout;
            return;
        }

        _timeout = MinTimeout;
        if (IsQuarantined)
            _unsent.Clear();
        while (_unsent.TryDequeue(out var deliver))
            receiver.Scope.After(TimeSpan.Zero, deliver);
    }
}
