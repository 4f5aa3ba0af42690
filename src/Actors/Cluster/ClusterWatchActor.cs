using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Sends its parent a <see cref="Membership"/> whenever Akka's cluster changes, and <see cref="VipMessages.NodeDisconnected"/> when a
/// member's connection closes. The kernel closes the connections of a killed process immediately. One per node; created by the guardian and
/// lives as long as it does.
/// </summary>
/// <remarks>
/// Akka publishes one cluster change as one event per member, in address order. A member list built event by event would be temporarily
/// incomplete when this node joins, and again when its side of a partition shuts down. An event therefore only triggers a request for the
/// full state. The request gets no reply once the local cluster has shut down.
/// </remarks>
internal sealed class ClusterWatchActor : ReceiveActor, IWithTimers
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TimeSpan _duplicateNameDelay;
    private readonly NodeProblems _problems;
    private ImmutableSortedDictionary<string, string> _duplicateNames = ImmutableSortedDictionary<string, string>.Empty;
    private Membership? _view;
    private bool _stateRequested;

    public ClusterWatchActor(TimeSpan duplicateNameDelay, NodeProblems problems)
    {
        _problems = problems;
        _duplicateNameDelay = duplicateNameDelay;
        Receive<ClusterEvent.CurrentClusterState>(Publish);
        Receive<ClusterEvent.MemberRemoved>(OnMemberRemoved);
        Receive<ClusterEvent.IClusterDomainEvent>(_ => RequestClusterState());
        Receive<DisassociatedEvent>(OnDisassociated);
        Receive<DuplicateNameTimeout>(_ => WarnOfDuplicateNames());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="duplicateNameDelay">How long two hosts must share a node name before a warning is logged.</param>
    public static Props Props(TimeSpan duplicateNameDelay, NodeProblems problems) =>
        Akka.Actor.Props.Create(() => new ClusterWatchActor(duplicateNameDelay, problems));

    protected override void PreStart()
    {
        _cluster.Subscribe(
            Self,
            ClusterEvent.InitialStateAsSnapshot,
            typeof(ClusterEvent.IMemberEvent),
            typeof(ClusterEvent.IReachabilityEvent),
            typeof(ClusterEvent.LeaderChanged));
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _cluster.Unsubscribe(Self);
        _problems.Clear(ProblemKind.DuplicateNode, _duplicateNames.ContainsKey);
    }

    private void RequestClusterState()
    {
        if (_stateRequested)
            return;

        _stateRequested = true;
        _cluster.SendCurrentClusterState(Self);
    }

    private void Publish(ClusterEvent.CurrentClusterState state)
    {
        _stateRequested = false;
        _view = Membership.From(state, _cluster.SelfAddress);
        Context.Parent.Tell(_view);

        var duplicateNames = Membership.FindDuplicateNames(state);
        if (duplicateNames.SequenceEqual(_duplicateNames))
            return;
        _problems.Clear(ProblemKind.DuplicateNode, name => _duplicateNames.ContainsKey(name) && !duplicateNames.ContainsKey(name));
        _duplicateNames = duplicateNames;
        Timers.StartSingleTimer(nameof(DuplicateNameTimeout), DuplicateNameTimeout.Instance, _duplicateNameDelay);
    }

    // Every node logs the warning. Only the nodes with the duplicate name raise the event and the problem.
    private void WarnOfDuplicateNames()
    {
        foreach (var (name, machines) in _duplicateNames)
        {
            _log.Warning("{0} are both called {1}: set a unique ha.node.name on each machine and restart it", machines, name);
            if (machines.Split(" and ").Contains($"{_cluster.SelfAddress.Host}:{_cluster.SelfAddress.Port}"))
            {
                var text = $"{machines} are both called {name}: give each machine its own host name or ha.node.name, and restart it";
                _problems.Raise(ProblemKind.DuplicateNode, name, text);
                Context.Parent.Tell(new EventMessages.WarningRaised(name, text));
            }
        }
    }

    // When this node's side of a partition shuts down, Akka removes all members but leaves their status unchanged, so the status is neither
    // Down nor Exiting.
    private void OnMemberRemoved(ClusterEvent.MemberRemoved removed)
    {
        if (removed.PreviousStatus is MemberStatus.Down or MemberStatus.Exiting && Membership.NameOf(removed.Member) is { } name)
        {
            var address = removed.Member.Address;
            Context.Parent.Tell(
                new GossipMessages.NodeRemoved(name, $"{address.Host}:{address.Port}", removed.PreviousStatus == MemberStatus.Exiting));
        }

        RequestClusterState();
    }

    private void OnDisassociated(DisassociatedEvent closed)
    {
        foreach (var node in _view?.Nodes.Values.Where(node => node.Address.Equals(closed.RemoteAddress)) ?? [])
            Context.Parent.Tell(new VipMessages.NodeDisconnected(node.Name));
    }

    private sealed class DuplicateNameTimeout : INodeMessage
    {
        public static readonly DuplicateNameTimeout Instance = new();
    }
}
