using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Replication;
using HaActors.Net.Link;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Events;

/// <summary>
/// Remembers what happened: on this node from what the guardian feeds it, on the others from what their event logs tell. Created
/// by the guardian, one per node; its peers are the actors of the same path on the other members. Nothing else depends on it.
/// </summary>
public sealed class EventLogActor : ReplicatedTableActor<EventMessages.NodeEvent>
{
    private const int LongestText = 300;

    private static readonly TimeSpan ReleaseInterval = TimeSpan.FromSeconds(1);

    private readonly EventRateLimiter _limiter = new();
    private readonly string _node;
    private readonly TimeProvider _time;
    private readonly SystemNews _news;
    private Action<SystemNews.Loss>? _listener;
    private readonly long _incarnation;
    private readonly EventBuffer _buffer;
    private readonly Dictionary<string, VipMessages.VipStateChanged> _vips = [];
    private readonly Dictionary<string, HealthMessages.BackendChanged> _backends = [];
    private readonly Dictionary<string, TrackState> _tracks = [];
    private ClusterPicture? _picture;
    private Plan _plan = Plan.None;
    private long _sequence;

    public EventLogActor(ReplicationContext context, SystemNews news)
        : base("events", context)
    {
        (_news, _buffer) = (news, new EventBuffer(context.Settings.MaxEvents));
        // The clock of the process: a log that starts anew within an incarnation must not repeat numbers.
        (_node, _time, _sequence) = (context.Node, context.Time, context.Time.GetTimestamp());
        _incarnation = Akka.Cluster.Cluster.Get(Context.System).SelfUniqueAddress.Uid;

        Receive<VipMessages.VipStateChanged>(VipChanged);
        Receive<VipMessages.VipRemarked>(said => Happened([new EventRules.Change("vip", said.Vip, said.Text)]));
        Receive<HealthMessages.BackendChanged>(BackendChanged);
        Receive<TrackMessages.TrackChanged>(TrackChanged);
        Receive<EventMessages.NotifyFailed>(failed => Happened([new EventRules.Change("notify", failed.Subject, failed.Text)]));
        Receive<EventMessages.Warned>(warned => Happened([new EventRules.Change("warning", warned.Subject, warned.Text)]));
        Receive<EventMessages.TakenAway>(taken => Happened([new EventRules.Change("system", taken.Subject, taken.Text)]));
        Receive<EventMessages.Ordered>(ordered => Happened([new EventRules.Change("order", ordered.Subject, ordered.Text)]));
        Receive<TrafficMessages.FrontendRemarked>(said => Happened([new EventRules.Change("frontend", said.Frontend, said.Text)]));
        Receive<ReleaseHeld>(_ => Happened([]));
        Receive<GossipMessages.PlanMade>(made => PlanMade(made.Plan));
        Receive<EventMessages.GetEvents>(Answer);
    }

    /// <param name="news">Null: nobody tells any.</param>
    public static Props Props(ReplicationContext context, SystemNews? news = null) =>
        Akka.Actor.Props.Create(() => new EventLogActor(context, news ?? new SystemNews()));

    protected override void PreStart()
    {
        var self = Self;
        _listener = loss => self.Tell(new EventMessages.TakenAway(loss.What, loss.Text));
        _news.Lost += _listener;
    }

    protected override void PostStop() => _news.Lost -= _listener;

    protected override IEnumerable<EventMessages.NodeEvent> ReadAll() => [.. _buffer.Newest(int.MaxValue, 0, _ => true)];

    protected override bool IsValid(EventMessages.NodeEvent entry) =>
        entry.UnixMs >= 0 && entry.UnixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    protected override void Merge(IReadOnlyList<EventMessages.NodeEvent> entries)
    {
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var happened in entries)
            _buffer.Add(happened, now);
    }

    protected override void OnPicture(ClusterPicture picture)
    {
        // After a reload the cluster's state is read anew, and until then a picture has no members.
        if (_picture is not null && picture.View.Nodes.IsEmpty)
            return;

        if (_picture is { } before && picture.View.IsLeader)
            Happened(EventRules.Of(before.View, picture.View));

        // A plan made here comes before the picture that has it.
        (_picture, _plan) = (picture, picture.Plan.Supersedes(_plan) ? picture.Plan : _plan);
    }

    private void VipChanged(VipMessages.VipStateChanged changed)
    {
        if (EventRules.Of(_vips.GetValueOrDefault(changed.Vip), changed) is { } change)
            Happened([change]);

        _vips[changed.Vip] = changed;
    }

    private void BackendChanged(HealthMessages.BackendChanged changed)
    {
        Happened(EventRules.Of(_backends.GetValueOrDefault(changed.Backend), changed));
        _backends[changed.Backend] = changed;
    }

    private void TrackChanged(TrackMessages.TrackChanged changed)
    {
        if (EventRules.Of(_tracks.GetValueOrDefault(changed.State.Name), changed.State) is { } change)
            Happened([change]);

        _tracks[changed.State.Name] = changed.State;
    }

    private void PlanMade(Plan plan)
    {
        Happened(EventRules.Of(_plan, plan));
        _plan = plan;
    }

    private void Happened(IEnumerable<EventRules.Change> changes)
    {
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        var events = new List<EventMessages.NodeEvent>();
        foreach (var change in _limiter.Filter(changes, _time.GetElapsedTime(0)))
        {
            var text = change.Text.Length > LongestText ? change.Text[..LongestText] : change.Text;
            events.Add(new EventMessages.NodeEvent(_node, _incarnation, ++_sequence, now, change.Kind, change.Subject, text, change.GapMs));
        }

        Merge(events);
        Publish(events);
        if (_limiter.IsHolding && !Timers.IsTimerActive(nameof(ReleaseHeld)))
            Timers.StartSingleTimer(nameof(ReleaseHeld), ReleaseHeld.Instance, ReleaseInterval);
    }

    private void Answer(EventMessages.GetEvents query) => Sender.Tell(new EventMessages.EventTable(
        [
            .. _buffer.Newest(query.Last, query.After, happened => IsAbout(happened, query.Subject))
                .Select(happened => new EventMessages.EventRow(
                    Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(happened.UnixMs)),
                    happened.Node,
                    happened.Kind,
                    happened.Subject,
                    happened.Text,
                    happened.GapMs >= 0 ? happened.GapMs : null)),
        ],
        _buffer.Last));

    /// <param name="subject">Empty: anything. An order for a whole backend is about each of its servers.</param>
    private static bool IsAbout(EventMessages.NodeEvent happened, string subject) =>
        subject.Length == 0 || happened.Subject == subject || happened.Node == subject
        || (happened.Kind == "order" && subject.StartsWith($"{happened.Subject}/", StringComparison.Ordinal));

    private sealed class ReleaseHeld : INodeMessage
    {
        public static readonly ReleaseHeld Instance = new();
    }
}
