using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using HaActors.Actors;
using HaActors.Actors.Barrier;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Guardian;
using HaActors.Actors.Messages;
using HaActors.Actors.Serialization;
using HaActors.Sim.Time;

namespace HaActors.Sim.Model;

/// <summary>One actor system of a node: the real guardian and its children, with models in place of Akka.Cluster and Akka.Remote.</summary>
internal sealed class ActorHost
{
    private static readonly TimeSpan TerminationTime = TimeSpan.FromMilliseconds(300);

    /// <summary>The children that affect VIPs, servers, commands or the status. The others would only cost time.</summary>
    private static readonly string[] Children =
        ["traffic", "health", "vips", "gossip", "planner", "admin", "intent", "barrier", "commands", "shutdown"];

    private readonly ActorSystem _system;
    private readonly IActorRef _guardian;
    private readonly ClusterMessageSerializer _serializer;
    private readonly Dictionary<ActorHost, ClusterChannel> _channels = [];
    private readonly Dictionary<IActorRef, ActorPath> _remotePaths = [];
    private (object Message, object Copy) _lastSent;
    private IActorRef _watch = ActorRefs.Nobody;

    /// <param name="joinDelay">Zero unless the previous actor system was removed from its cluster.</param>
    public ActorHost(NodeProcess process, TimeSpan joinDelay)
    {
        Process = process;
        Scope = new EventScope(Site.Simulation, process.Scope);
        Self = new UniqueAddress(new Address("akka.tcp", "ha", $"{Machine.ClusterAddress}", process.Settings.Cluster.Port), Site.NextId());
        Member = new MemberModel(this);
        Replicator = new ReplicatorModel(this);
        var cluster = new ClusterAccess.Replacement { Self = Self, Replicator = new CallbackRef(Replicator.Receive), Select = Select };
        _system = VirtualActorSystem.Create(Scope, Log, cluster);
        _serializer = new ClusterMessageSerializer((ExtendedActorSystem)_system);
        _guardian = _system.ActorOf(CreateProps(() => new NodeGuardian(process.Active, process.Services, CreateChildSpecs())), "ha");
        Scope.After(joinDelay, () => new DiscoveryModel(this, wasRemoved: joinDelay > TimeSpan.Zero).Search());
    }

    public NodeProcess Process { get; }

    public Machine Machine => Process.Machine;

    public Site Site => Machine.Site;

    public EventScope Scope { get; }

    public UniqueAddress Self { get; }

    public MemberModel Member { get; }

    public ReplicatorModel Replicator { get; }

    /// <summary>Sends a request to the guardian. No reply arrives if the actor system ends first.</summary>
    public void Ask<T>(object request, Action<T> onReply) =>
        _guardian.Tell(request, new CallbackRef((reply, _) => Process.Scope.After(TimeSpan.Zero, () => onReply((T)reply))));

    /// <summary>Publishes a message as <see cref="ClusterWatchActor"/> does.</summary>
    public void Publish(object clusterEvent) => _watch.Tell(clusterEvent, ActorRefs.NoSender);

    public ClusterChannel ChannelTo(ActorHost peer) => _channels.GetValueOrDefault(peer) ?? (_channels[peer] = new(this, peer));

    public void Terminate(bool wasRemoved)
    {
        Machine.Record(wasRemoved ? "is removed from the cluster" : "leaves the cluster");
        _system.Stop(_guardian);
        Scope.After(TerminationTime, () =>
        {
            CloseConnections(isSudden: false);
            Scope.End();
            Process.OnActorsTerminated(wasRemoved);
        });
    }

    public void CloseConnections(bool isSudden)
    {
        foreach (var peer in Member.Peers)
            ChannelTo(peer).Send(() => peer.OnConnectionClosed(Machine, isSudden));
    }

    private static Props CreateProps<T>(Func<T> create)
        where T : ActorBase => Props.CreateBy(new Producer<T>(create));

    private IEnumerable<ChildSpec> CreateChildSpecs() => NodeActors.CreateChildSpecs(Process.Active, Process.Services, new NodeTimings())
        .Where(child => Children.Contains(child.Name))
        .Append(new ChildSpec("traffic-totals", _ => CreateProps(() => new NoTotalsActor()))
            .Receives<BarrierStep.SendTotals>()
            .Receives<BarrierStep.PublishTotals>())
        .Append(new ChildSpec("cluster-watch", _ => CreateProps(() => new WatchActor(this))));

    private void OnConnectionClosed(Machine peer, bool isSudden)
    {
        if (isSudden)
        {
            Process.Engine.SuspectNode(peer.ClusterAddress);
            Member.OnConnectionLost(peer);
            _system.EventStream.Publish(new GossipMessages.ConnectionLost($"{peer.ClusterAddress}"));
        }

        Publish(new VipMessages.NodeDisconnected(peer.Name));
    }

    private ActorSelection Select(Address node, ActorPath path)
    {
        var peer = Site.Machines.Select(machine => machine.Process?.Actors).FirstOrDefault(actors => actors?.Self.Address == node);
        var target = peer is null ? (IActorRef)ActorRefs.Nobody : CreateRemoteRef(peer, path, () => peer.Find(path));
        return new ActorSelection(target, Array.Empty<SelectionPathElement>());
    }

    private IActorRef Find(ActorPath path) =>
        path.Depth <= 2 ? _guardian : ((IInternalActorRef)Find(path.Parent)).GetChild([path.Name]);

    /// <summary>Messages and replies pass the real serializer and the simulated network.</summary>
    private CallbackRef CreateRemoteRef(ActorHost peer, ActorPath path, Func<IActorRef> find) => new(
        (message, sender) =>
        {
            var copy = Copy(message);
            var replyTo = peer.CreateRemoteRef(this, RemotePathOf(sender), () => sender);
            ChannelTo(peer).Send(() => find().Tell(copy, replyTo));
        },
        path);

    // Messages are immutable, so the receivers of a broadcast can share one copy.
    private object Copy(object message)
    {
        if (!ReferenceEquals(message, _lastSent.Message))
            _lastSent = (message, _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)));
        return _lastSent.Copy;
    }

    private ActorPath RemotePathOf(IActorRef actor) => _remotePaths.GetValueOrDefault(actor)
        ?? (_remotePaths[actor] = (new RootActorPath(Self.Address) / actor.Path.Elements).WithUid(actor.Path.Uid));

    private void Log(LogEvent line)
    {
        if (line is Error error)
            Site.ReportError($"{Machine.Name}: {error.Message} {error.Cause}");
        else if (Site.Simulation.IsTracing && line is Info or Warning)
            Site.Simulation.Log(Machine.Name, $"log: {line.Message}");
    }

    private sealed class WatchActor(ActorHost host) : UntypedActor
    {
        protected override void PreStart()
        {
            host._watch = Self;
            Context.Parent.Tell(host.Member.View);
        }

        protected override void OnReceive(object message) => Context.Parent.Tell(message);
    }

    private sealed class Producer<T>(Func<T> create) : IIndirectActorProducer
        where T : ActorBase
    {
        public Type ActorType => typeof(T);

        public ActorBase Produce() => create();

        public void Release(ActorBase actor)
        {
        }
    }
}
