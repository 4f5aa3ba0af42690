using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Who wants to hear of the life of other nodes. Belongs to the redundancy thread; observers are called on the notifying one.</summary>
/// <param name="ended">See <see cref="RedundancyOptions.NodeEnded"/>; called while there are observers, as they have to go on from there.</param>
internal sealed class PeerNews(Notifier notifier, Action<ImmutableArray<IPAddress>> ended)
{
    private readonly List<Observer> _observers = [];

    /// <summary>Adds an observer, who hears how things stand first.</summary>
    public void Add(Observer observer, List<EngineLink> links)
    {
        _observers.Add(observer);
        foreach (var link in links)
        {
            foreach (var peer in link.Peers)
                Tell(observer, LifeOf(peer));
        }
    }

    public void Tell(Peer peer)
    {
        _observers.RemoveAll(observer => observer.HasEnded);
        if (_observers.Count == 0)
            return;
        var life = LifeOf(peer);
        if (life.HasEnded)
            ended(life.Addresses);
        foreach (var observer in _observers)
            Tell(observer, life);
    }

    private void Tell(Observer observer, NodeLife life) => notifier.Post(() => observer.Hear(life));

    private static NodeLife LifeOf(Peer peer)
    {
        var silent = peer.State.HasClosed ? PeerPhase.Gone : PeerPhase.Stalled;
        return new NodeLife([.. peer.Addresses.Select(address => address.ToIPAddress())], peer.State.Phase switch
        {
            PeerPhase.Dead => PeerPhase.Dead,
            PeerPhase.Unproven => PeerPhase.Unproven,
            PeerPhase.Stalled or PeerPhase.Gone => silent,
            PeerPhase.Asked when peer.State.IsDoubted => silent,
            _ => PeerPhase.Beating,
        });
    }

    /// <summary>One who hears of it until it is disposed.</summary>
    public sealed class Observer(Action<NodeLife> hear) : IDisposable
    {
        private volatile bool _hasEnded;

        public bool HasEnded => _hasEnded;

        public void Hear(NodeLife life)
        {
            if (!_hasEnded)
                hear(life);
        }

        public void Dispose() => _hasEnded = true;
    }
}
