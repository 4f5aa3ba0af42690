using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Downs the other member of a pair after it has been unreachable for long enough. With three or more members it runs Akka's resolver as a
/// child instead. In both cases it applies the <see cref="EarlyRemoval{T}"/>. One per actor system, created by Akka's cluster daemon.
/// </summary>
internal sealed class DowningActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMilliseconds(250);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly IDowningProvider _provider;
    private readonly TimeSpan _stableAfter;
    private readonly EarlyRemoval<UniqueAddress> _early = new();
    private readonly Dictionary<UniqueAddress, MemberStatus> _members = [];
    private readonly HashSet<UniqueAddress> _unreachable = [];
    private IActorRef? _resolver;
    private TimeSpan _now;      // advances with each review, so that a stall of this node does not count

    public DowningActor(IDowningProvider resolver, TimeSpan stableAfter)
    {
        (_provider, _stableAfter) = (resolver, stableAfter);

        Receive<ClusterEvent.MemberRemoved>(removed => ApplyChange(() => _members.Remove(removed.Member.UniqueAddress)));
        Receive<ClusterEvent.IMemberEvent>(changed => ApplyChange(() => _members[changed.Member.UniqueAddress] = changed.Member.Status));
        Receive<ClusterEvent.UnreachableMember>(lost => ApplyChange(() => _unreachable.Add(lost.Member.UniqueAddress)));
        Receive<ClusterEvent.ReachableMember>(found => ApplyChange(() => _unreachable.Remove(found.Member.UniqueAddress)));
        Receive<GossipMessages.ConnectionLost>(OnConnectionLost);
        Receive<GossipMessages.PlanAwaited>(_ => OnPlanAwaited());
        Receive<GossipMessages.PlanArrived>(_ => _early.OnPlanArrived());
        Receive<Review>(_ => OnReview());
        Receive<UnreachableTimeout>(_ => DownUnreachablePeer());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private IEnumerable<UniqueAddress> Others =>
        _members.Keys.Where(member => member != _cluster.SelfUniqueAddress && _members[member] != MemberStatus.Down);

    /// <param name="resolver">The provider of Akka's resolver.</param>
    /// <param name="stableAfter">How long to wait for the other member of a pair.</param>
    public static Props Props(IDowningProvider resolver, TimeSpan stableAfter) =>
        Akka.Actor.Props.Create(() => new DowningActor(resolver, stableAfter));

    protected override void PreStart()
    {
        _cluster.Subscribe(
            Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(GossipMessages.ConnectionLost));
        Context.System.EventStream.Subscribe(Self, typeof(GossipMessages.PlanAwaited));
        Context.System.EventStream.Subscribe(Self, typeof(GossipMessages.PlanArrived));
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _cluster.Unsubscribe(Self);
    }

    private void ApplyChange(Action change)
    {
        change();
        _unreachable.IntersectWith(Others);
        var others = Others.Count();
        if (others > 1)
        {
            // The props hold the resolver's list of members. Used again, they would bring back members that were removed meanwhile.
            _resolver ??= Context.ActorOf(_provider.DowningActorProps);
        }
        else if (_resolver is not null)
        {
            Context.Stop(_resolver);
            _resolver = null;
        }

        if (others != 1 || _unreachable.Count == 0)
            Timers.Cancel(nameof(UnreachableTimeout));
        else if (!Timers.IsTimerActive(nameof(UnreachableTimeout)))
            Timers.StartSingleTimer(nameof(UnreachableTimeout), UnreachableTimeout.Instance, _stableAfter);
        DownEarly();
    }

    // A connection also closes abruptly at the end of an outage, when one side has given it up.
    private void OnConnectionLost(GossipMessages.ConnectionLost lost)
    {
        var host = HostText.WithoutBrackets(lost.Host);
        foreach (var member in Others.Except(_unreachable).Where(member => HostText.WithoutBrackets(member.Address.Host ?? "") == host))
            _early.OnClosed(member, _now);
        ScheduleReview();
    }

    private void OnPlanAwaited()
    {
        _early.OnPlanAwaited(_now);
        ScheduleReview();
    }

    private void OnReview()
    {
        _now += ReviewInterval;
        DownEarly();
    }

    private void ScheduleReview()
    {
        if ((_unreachable.Count > 0 || _early.HasRecentEvent(_now)) && !Timers.IsTimerActive(nameof(Review)))
            Timers.StartSingleTimer(nameof(Review), new Review(), ReviewInterval);
    }

    private void DownEarly()
    {
        if (_stableAfter <= EarlyRemoval<UniqueAddress>.SettleTime)
            return;

        var peers = from member in Others
                    where _members[member] != MemberStatus.Exiting
                    let isUnreachable = _unreachable.Contains(member)
                    let isSilent = isUnreachable && !_cluster.FailureDetector.IsAvailable(member.Address)
                    select new EarlyRemoval<UniqueAddress>.Peer(member, isUnreachable, isSilent);
        var isMemberWaiting = _members.Values.Any(status => status is not (MemberStatus.Up or MemberStatus.Down));
        foreach (var lost in _early.Select([.. peers], isMemberWaiting, _now))
        {
            _log.Warning("{0} is unreachable and is removed now, because its process has ended or the cluster must change", lost.Address);
            _members[lost] = MemberStatus.Down;
            _cluster.Down(lost.Address);
        }

        ScheduleReview();
    }

    private void DownUnreachablePeer()
    {
        foreach (var lost in _unreachable)
        {
            _log.Warning(
                "{0}, the only other member, has been unreachable for {1} s: this node continues alone",
                lost.Address,
                _stableAfter.TotalSeconds);
            _cluster.Down(lost.Address);
        }
    }

    private sealed record Review : INodeMessage;

    private sealed class UnreachableTimeout : INodeMessage
    {
        public static readonly UnreachableTimeout Instance = new();
    }
}
