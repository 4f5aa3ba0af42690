using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>Publishes peer liveness changes. Redundancy thread only; observers are called on the notifier thread.</summary>
/// <param name="ended">
/// See <see cref="RedundancyOptions.NodeEnded"/>. The callback is invoked only while there are observers, because the observers must
/// complete the handling of the node's exit.
/// </param>
internal sealed class PeerEvents(Notifier notifier, Action<ImmutableArray<IPAddress>> ended)
{
    private readonly List<Observer> _observers = [];

    /// <summary>Adds an observer and sends it the current state of every peer.</summary>
    public void Add(Observer observer, List<EngineLink> links)
    {
        _observers.Add(observer);
        foreach (var link in links)
        {
            foreach (var peer in link.Peers)
                Publish(observer, LivenessOf(peer));
        }
    }

    public void Publish(Peer peer)
    {
        _observers.RemoveAll(observer => observer.IsDisposed);
        if (_observers.Count == 0)
            return;
        var liveness = LivenessOf(peer);
        if (liveness.HasEnded)
            ended(liveness.Addresses);
        foreach (var observer in _observers)
            Publish(observer, liveness);
    }

    /// <summary>Publishes the peer's liveness again if the value has changed.</summary>
    public void SetLinkIsolated(Peer peer, bool isIsolated)
    {
        if (peer.IsLinkIsolated == isIsolated)
            return;
        peer.IsLinkIsolated = isIsolated;
        foreach (var observer in _observers)
            Publish(observer, LivenessOf(peer));
    }

    /// <summary>Publishes that the peer receives this node's heartbeats again.</summary>
    public void PublishHearsAgain(Peer peer)
    {
        foreach (var observer in _observers)
            Publish(observer, LivenessOf(peer) with { HearsThisNodeAgain = true });
    }

    private void Publish(Observer observer, NodeLiveness liveness) => notifier.Post(() => observer.Notify(liveness));

    private static NodeLiveness LivenessOf(Peer peer)
    {
        var silent = peer.State.HasClosed ? PeerPhase.Gone : PeerPhase.Stalled;
        var phase = peer.State.Phase switch
        {
            PeerPhase.Dead => PeerPhase.Dead,
            PeerPhase.Unproven => PeerPhase.Unproven,
            PeerPhase.Stalled or PeerPhase.Gone => silent,
            PeerPhase.Probing when peer.State.IsStalled => silent,
            _ => PeerPhase.Alive,
        };
        return new NodeLiveness([.. peer.Addresses.Select(address => address.ToIPAddress())], phase)
        {
            Interface = peer.Interface,
            Mac = peer.Mac,
            IsLinkIsolated = peer.IsLinkIsolated,
            MissesThisNode = peer.MissesThisNode,
            Hears = peer.Hears,
            Offers = peer.Offers,
            IsHeardUnproven = phase == PeerPhase.Unproven && peer.IsHeardUnproven,
        };
    }

    /// <summary>Receives liveness changes until it is disposed.</summary>
    public sealed class Observer(Action<NodeLiveness> callback) : IDisposable
    {
        private volatile bool _isDisposed;

        public bool IsDisposed => _isDisposed;

        public void Notify(NodeLiveness liveness)
        {
            if (!_isDisposed)
                callback(liveness);
        }

        public void Dispose() => _isDisposed = true;
    }
}
