using Akka.Actor;
using Akka.DistributedData;

namespace HaActors.Sim.Model;

/// <summary>A model of Akka.DistributedData's replicator with one subscriber: direct writes, gossip and delayed notifications.</summary>
internal sealed class ReplicatorModel
{
    private static readonly TimeSpan GossipInterval = TimeSpan.FromSeconds(1);

    private readonly ActorHost _self;
    private readonly OrderedDictionary<IKey, IReplicatedData> _data = [];
    private readonly List<IKey> _changed = [];
    private IActorRef _subscriber = ActorRefs.Nobody;

    public ReplicatorModel(ActorHost self)
    {
        _self = self;
        self.Scope.Every(GossipInterval, Gossip);
    }

    public void Receive(object message, IActorRef sender)
    {
        switch (message)
        {
            case Subscribe subscribe:
                _subscriber = subscribe.Subscriber;
                break;
            case Update update:
                Write(update, sender);
                break;
            case FlushChanges:
                Flush();
                break;
            default:
                throw new NotSupportedException($"The replicator model does not handle {message.GetType().Name}.");
        }
    }

    private void Write(Update update, IActorRef sender)
    {
        var value = _data[update.Key] = update.Modify(_data.TryGetValue(update.Key, out var known) ? known : null!);
        var awaited = (update.Consistency as WriteTo)?.Count ?? 1;
        Confirm();
        foreach (var peer in awaited > 0 ? _self.Member.Peers : [])
        {
            _self.ChannelTo(peer).Send(() =>
            {
                peer.Replicator.Merge(update.Key, value);
                peer.ChannelTo(_self).Send(Confirm);
            });
        }

        void Confirm()
        {
            if (--awaited == 0)
                sender.Tell(new UpdateSuccess(update.Key, update.Request), ActorRefs.NoSender);
        }
    }

    private void Gossip()
    {
        Flush();
        if (_self.Member.Peers.Length == 0)
            return;

        var peer = _self.Site.Simulation.Random.Pick(_self.Member.Peers);
        SendAll(peer);
        _self.ChannelTo(peer).Send(() => peer.Replicator.SendAll(_self));
    }

    private void SendAll(ActorHost peer)
    {
        foreach (var (key, value) in _data)
            _self.ChannelTo(peer).Send(() => peer.Replicator.Merge(key, value));
    }

    private void Merge(IKey key, IReplicatedData value)
    {
        var merged = _data[key] = _data.TryGetValue(key, out var known) ? known.Merge(value) : value;
        if (!merged.Equals(known) && !_changed.Contains(key))
            _changed.Add(key);
    }

    private void Flush()
    {
        foreach (var key in _changed)
            _subscriber.Tell(new Changed(key, _data[key]), ActorRefs.NoSender);
        _changed.Clear();
    }
}
