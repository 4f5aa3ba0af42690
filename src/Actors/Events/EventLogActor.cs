using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Common;
using HaActors.Net.Link;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Events;

/// <summary>
/// Keeps the event history: local events from the guardian, and remote events from the peers' event logs. One per node, created by the
/// guardian. Its peers are the actors with the same path on the other members. Nothing else depends on it.
/// </summary>
internal sealed class EventLogActor : ReplicatedTableActor<EventMessages.NodeEvent>
{
    private const int MaxTextLength = 300;

    private static readonly TimeSpan ReleaseInterval = TimeSpan.FromSeconds(1);

    private readonly EventRateLimiter _limiter = new();
    private readonly ServerEventMerger _merger = new();
    private readonly ActiveSettings? _settings;
    private readonly string _node;
    private readonly TimeProvider _time;
    private readonly KernelDriftEvents _driftEvents;
    private Action<KernelDriftEvents.Drift>? _listener;
    private readonly long _incarnation;
    private readonly EventBuffer _buffer;
    private readonly Dictionary<string, VipMessages.VipStateChanged> _vips = [];
    private readonly Dictionary<string, HealthMessages.BackendChanged> _backends = [];
    private readonly Dictionary<string, TrackState> _tracks = [];
    private ClusterSnapshot? _snapshot;
    private Plan _plan = Plan.None;
    private long _sequence;

    public EventLogActor(ReplicationContext context, KernelDriftEvents driftEvents, ActiveSettings? settings)
        : base("events", context)
    {
        _settings = settings;
        (_driftEvents, _buffer) = (driftEvents, new EventBuffer(context.Settings.MaxEvents));
        // The sequence number starts from the process clock, so that this actor does not reuse numbers if it restarts within the same actor
        // system.
        (_node, _time, _sequence) = (context.Node, context.Time, context.Time.GetTimestamp());
        _incarnation = Context.GetSelfMember().Uid;

        Receive<VipMessages.VipStateChanged>(OnVipChanged);
        Receive<VipMessages.VipWarning>(warning => Record([new ChangeEvents.Change("vip", warning.Vip, warning.Text)]));
        Receive<HealthMessages.BackendChanged>(OnBackendChanged);
        Receive<TrackMessages.TrackChanged>(OnTrackChanged);
        Receive<EventMessages.NotifyFailed>(failed => Record([new ChangeEvents.Change("notify", failed.Subject, failed.Text)]));
        Receive<EventMessages.WarningRaised>(warned => Record([new ChangeEvents.Change("warning", warned.Subject, warned.Text)]));
        Receive<EventMessages.SuspicionChanged>(changed =>
            Record([new ChangeEvents.Change(changed.IsSuspect ? "warning" : "server", changed.Address, changed.Text)]));
        Receive<EventMessages.KernelStateRemoved>(taken => Record([new ChangeEvents.Change("system", taken.Subject, taken.Text)]));
        Receive<EventMessages.CommandExecuted>(ordered =>
            Record([new ChangeEvents.Change("order", ordered.Subject, ordered.Text) { PublicText = ordered.PublicText }]));
        Receive<TrafficMessages.FrontendWarning>(warning =>
            Record([new ChangeEvents.Change("frontend", warning.Frontend, warning.Text) { PublicText = warning.Text }]));
        Receive<FlushHeldEvents>(_ => Record([]));
        Receive<GossipMessages.PlanMade>(made => OnPlanMade(made.Plan));
        Receive<EventMessages.GetEvents>(OnGetEvents);
    }

    /// <param name="driftEvents">Null if there is no source of kernel drift events.</param>
    /// <param name="settings">Supplies the names of sites and the addresses of servers; null to leave names as they are.</param>
    public static Props Props(ReplicationContext context, KernelDriftEvents? driftEvents = null, ActiveSettings? settings = null) =>
        Akka.Actor.Props.Create(() => new EventLogActor(context, driftEvents ?? new KernelDriftEvents(), settings));

    protected override void PreStart()
    {
        var self = Self;
        _listener = loss => self.Tell(new EventMessages.KernelStateRemoved(loss.Description, loss.Text));
        _driftEvents.Lost += _listener;
    }

    protected override void PostStop() => _driftEvents.Lost -= _listener;

    protected override IEnumerable<EventMessages.NodeEvent> ReadAll() => [.. _buffer.GetNewest(int.MaxValue, 0, _ => true)];

    protected override bool IsValid(EventMessages.NodeEvent entry) =>
        entry.UnixMs >= 0 && entry.UnixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    protected override void Merge(IReadOnlyList<EventMessages.NodeEvent> entries)
    {
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var nodeEvent in entries)
            _buffer.Add(nodeEvent, now);
    }

    protected override void OnSettingsChanged(SettingsChanged changed)
    {
        _vips.Retain(changed.NextVips);
        _backends.Retain(changed.NextBackends);
        _tracks.Retain(changed.NextTracks);
    }

    protected override void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (_snapshot is { } before && snapshot.View.IsLeader)
            Record(ChangeEvents.Detect(before.View, snapshot.View));

        // Keep the newer plan: a plan that this node has made reaches this actor before the snapshot that contains it.
        (_snapshot, _plan) = (snapshot, snapshot.Plan.Supersedes(_plan) ? snapshot.Plan : _plan);
    }

    private void OnVipChanged(VipMessages.VipStateChanged changed)
    {
        if (ChangeEvents.Detect(_vips.GetValueOrDefault(changed.Vip), changed) is { } change)
            Record([change]);

        _vips[changed.Vip] = changed;
    }

    private void OnBackendChanged(HealthMessages.BackendChanged changed)
    {
        Record(ChangeEvents.Detect(_backends.GetValueOrDefault(changed.Backend), changed));
        _backends[changed.Backend] = changed;
    }

    private void OnTrackChanged(TrackMessages.TrackChanged changed)
    {
        if (ChangeEvents.Detect(_tracks.GetValueOrDefault(changed.State.Name), changed.State) is { } change)
            Record([change]);

        _tracks[changed.State.Name] = changed.State;
    }

    private void OnPlanMade(Plan plan)
    {
        Record(ChangeEvents.Detect(_plan, plan));
        _plan = plan;
    }

    private void Record(IEnumerable<ChangeEvents.Change> changes)
    {
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        var events = new List<EventMessages.NodeEvent>();
        var elapsed = _time.GetElapsedTime(0);
        if (_settings is not null)
            changes = _merger.Merge(changes, ServiceMap.Of(_settings.Effective), elapsed);
        foreach (var change in _limiter.Filter(changes, elapsed))
        {
            var text = PrintableText.Truncate(change.Text, MaxTextLength);
            events.Add(new EventMessages.NodeEvent(_node, _incarnation, ++_sequence, now, change.Kind, change.Subject, text, change.GapMs)
            {
                PublicText = change.PublicText is null ? null : PrintableText.Truncate(change.PublicText, MaxTextLength),
            });
        }

        Merge(events);
        Publish(events);
        if ((_limiter.IsHolding || _merger.IsHolding) && !Timers.IsTimerActive(nameof(FlushHeldEvents)))
            Timers.StartSingleTimer(nameof(FlushHeldEvents), FlushHeldEvents.Instance, ReleaseInterval);
    }

    private void OnGetEvents(EventMessages.GetEvents query)
    {
        var aliases = AliasesOf(query.Subject).ToHashSet();
        var rows = _buffer.GetNewest(query.Last, query.After, each => IsAbout(each, query.Subject) || aliases.Contains(each.Subject))
            .Select(nodeEvent => new EventMessages.EventRow(
                DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(nodeEvent.UnixMs)),
                nodeEvent.Node,
                nodeEvent.Kind,
                nodeEvent.Subject,
                nodeEvent.TextFor(query.Audience),
                nodeEvent.GapMs >= 0 ? nodeEvent.GapMs : null));
        Sender.Tell(new EventMessages.EventTable([.. rows], _buffer.Last));
    }

    /// <summary>Returns the subjects under which events name the servers of a site, of an address or of BACKEND/SERVER.</summary>
    private IEnumerable<string> AliasesOf(string subject)
    {
        if (_settings is null || subject.Length == 0)
            return [];

        var map = ServiceMap.Of(_settings.Effective);
        var servers = subject.Split('/') switch
        {
            [var backend, var server] when map.FindBackend(backend) is not null => map.SelectServers(backend, server),
            _ when map.FindBackend(subject) is null => map.SelectServers(subject, ""),
            _ => [],
        };
        return servers.SelectMany(each => (string[])[each.Server.Address, each.Server.Host, $"{each.Backend}/{each.Server.Name}"]);
    }

    /// <param name="subject">Empty matches every event. A command for a whole backend matches each of its servers.</param>
    private static bool IsAbout(EventMessages.NodeEvent nodeEvent, string subject) =>
        subject.Length == 0 || nodeEvent.Subject == subject || nodeEvent.Node == subject
        || (nodeEvent.Kind == "order" && subject.StartsWith($"{nodeEvent.Subject}/", StringComparison.Ordinal));

    private sealed class FlushHeldEvents : INodeMessage
    {
        public static readonly FlushHeldEvents Instance = new();
    }
}
