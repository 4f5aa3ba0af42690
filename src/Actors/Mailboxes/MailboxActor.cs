using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Mailboxes;

/// <summary>The dependencies of the <see cref="MailboxActor"/>.</summary>
public sealed record MailboxServices(
    MailboxState State, IDataPlane DataPlane, OverrideHolder Overrides, NodeProblems Problems, TimeProvider Time);

/// <summary>
/// Connects the <see cref="PlacementAgent"/> to the checks, the peers, the workers and the status. One per node, created by the guardian.
/// It is idle unless a service has <c>balance = user</c>.
/// </summary>
internal sealed class MailboxActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);

    // Longer than an ordinary change takes.
    private static readonly TimeSpan ProblemDelay = TimeSpan.FromSeconds(15);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<string, HealthMessages.BackendChanged> _checks = [];
    private readonly ActiveSettings _settings;
    private readonly MailboxServices _services;
    private readonly ReplyQueue _replies = new(Context.Self);
    private Dictionary<string, TimeSpan> _problemsSince = [];
    private ClusterSnapshot? _snapshot;
    private MailboxReport? _published;
    private PlacementOrder? _sent;
    private MailboxMessages.GetRules? _requested;
    private UserDirectory _users = UserDirectory.Empty;

    public MailboxActor(ActiveSettings settings, MailboxServices services)
    {
        _settings = settings;
        _services = services;
        Receive<TrafficMessages.ListenersReady>(OnListenersReady);
        Receive<HealthMessages.BackendChanged>(OnBackendChanged);
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<OverrideTable>(_ => Step());
        Receive<Tick>(_ => OnTick());
        Receive<ReplyQueue.Arrived>(_ => OnReply());
        Receive<MailboxMessages.GetRules>(OnGetRules);
        Receive<MailboxMessages.RulesPage>(OnRulesPage);
        Receive<MailboxMessages.LocateUser>(query =>
            Sender.Tell(new MailboxMessages.UserLocation(PlacementTexts.Locate(_users, Agent?.Report.Hosts ?? [], query.Name))));
        Receive<MailboxMessages.GetProgress>(_ => Sender.Tell(GetProgress()));
        Receive<MailboxMessages.CountClosures>(query => CountClosuresAsync(query.Next).PipeTo(Sender));
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private PlacementAgent? Agent => _services.State.Agent;

    private TimeSpan Now => _services.Time.GetElapsedTime(startingTimestamp: 0);

    public static Props Props(ActiveSettings settings, MailboxServices services) =>
        Akka.Actor.Props.Create(() => new MailboxActor(settings, services));

    // After a restart of this actor alone, no ListenersReady follows.
    protected override void PreStart()
    {
        if (_services.State.IsConfigured)
            Configure();
    }

    // Settings that the worker has rejected must move nobody.
    private void OnListenersReady(TrafficMessages.ListenersReady ready)
    {
        if (ready.IsRejected || ready.Revision != _settings.Current.Revision)
            return;
        Configure();
        Step();
    }

    private void Configure()
    {
        var wasOn = Agent is not null;
        _services.State.Configure(_settings.Current, _services.Time.GetUtcNow());
        if (Agent is not null)
        {
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TickInterval);
        }
        else if (wasOn)
        {
            Timers.Cancel(nameof(Tick));
            Send(order: null);
            Publish(MailboxReport.Starting);
            UpdateProblems([]);
        }
    }

    private void OnBackendChanged(HealthMessages.BackendChanged changed)
    {
        var backends = _settings.Current.Mailboxes?.Backends ?? [];
        foreach (var removed in _checks.Keys.Where(name => !backends.Contains(name)))
            _checks.Remove(removed);
        if (!backends.Contains(changed.Backend))
            return;
        _checks[changed.Backend] = changed;
        Step();
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        Step();
    }

    private void OnTick()
    {
        _requested = null;
        Step();
        if (Agent is not { } agent)
            return;
        var problems = PlacementTexts.FindProblems(agent, _settings.Current.Node.Name);
        if (_settings.Current.Mailboxes is { LacksHashDomain: true })
            problems[PlacementTexts.ChoiceSubject] = PlacementTexts.MissingHashDomain;
        if (_settings.Current.Mailboxes?.RefusedChange is { } refusal)
            problems[PlacementTexts.ChoiceSubject] = refusal;
        UpdateProblems(problems);
    }

    private void OnReply()
    {
        _replies.Run();
        Step();
    }

    private void OnGetRules(MailboxMessages.GetRules request)
    {
        if (Agent?.Library.ReadPage(request) is { } page)
            Sender.Tell(page);
    }

    private void OnRulesPage(MailboxMessages.RulesPage page)
    {
        if (Agent?.Library.TryAddPage(page) == true)
            Step();
    }

    private void Step()
    {
        if (Agent is not { } agent)
            return;

        var settings = _settings.Effective;
        var checks = _checks.GetValueOrDefault(settings.Mailboxes?.CheckedBy ?? "");
        var hosts = MailboxInputs.ListHosts(settings, checks, _services.Overrides.Last);
        agent.Step(new PlacementInput(Now, MailboxInputs.ListPeers(_snapshot), hosts)
        {
            Forgotten = [.. _snapshot?.Intent.Forgotten.Select(gone => gone.Node) ?? []],
        });
        _services.State.Save();
        Publish(agent.Report);
        if (agent.Order != _sent)
            Send(agent.Order);
        if (agent.Missing is var (digest, peer) && agent.Library.Request(digest) != _requested)
            Context.SelectOnNode(_snapshot!.View.Nodes[peer].Address).Tell(_requested = agent.Library.Request(digest));
    }

    private void Publish(MailboxReport report)
    {
        if (report != _published)
            Context.Parent.Tell(_published = report);
    }

    private void Send(PlacementOrder? order)
    {
        var agent = Agent;
        var isNews = order is not null && (order.Placement.Rules.Digest != _sent?.Placement.Rules.Digest
            || !order.Placement.Hosts.SequenceEqual(_sent.Placement.Hosts));
        _sent = order;
        _users = _users.With(order);
        _replies.Add(_services.DataPlane.SetPlacementAsync(order), closed =>
        {
            if (order is not null)
                agent!.OnApplied(order, closed, Now);
            if (isNews)
                _log.Info("Mail users: {0}; closed {1} misplaced sessions", PlacementTexts.Describe(order!.Placement), closed);
        });
    }

    private void UpdateProblems(Dictionary<string, string> problems)
    {
        var now = Now;
        _problemsSince = problems.Keys.ToDictionary(subject => subject, subject => _problemsSince.GetValueOrDefault(subject, now));
        _services.Problems.Clear(ProblemKind.MailPlacement, subject => !problems.ContainsKey(subject));
        foreach (var (subject, text) in problems)
        {
            if (subject == PlacementTexts.ChoiceSubject || now - _problemsSince[subject] >= ProblemDelay)
                _services.Problems.Raise(ProblemKind.MailPlacement, subject, text);
        }
    }

    private MailboxMessages.Progress GetProgress()
    {
        Step();
        if (Agent is not { } agent)
            return new(IsComplete: true, []);
        var isComplete = agent.Order is { IsSettled: true } order
            && order.Placement.Rules.Stamp >= agent.Report.Offer!.Stamp
            && agent.Report.Hosts.All(view => order.Placement.FindHost(view.Host)?.IsDrained != !view.IsDrained);
        var closed = agent.Peers.Present.ToImmutableDictionary(peer => peer.Key, peer => peer.Value.Closed);
        return new(isComplete, closed.SetItem(_settings.Current.Node.Name, agent.Report.Closed));
    }

    private async Task<MailboxMessages.SessionCount> CountClosuresAsync(MailboxSettings next)
    {
        var plane = _services.DataPlane;
        var added = next.Backends.Except(_settings.Current.Mailboxes?.Backends ?? []).ToList();
        var nodes = _snapshot?.View.Nodes.Values.Select(node => $"{node.Address.Host}".Trim('[', ']')) ?? [];
        var count = Agent?.Predict(next, nodes) is { } order ? await plane.CountMisplacedAsync(order) : 0;
        foreach (var filter in added.Select(backend => new SessionFilter(Backend: backend) { SkipsRoutedByUser = true }))
            count += (await plane.ListSessionsAsync(filter, int.MaxValue)).Length;
        return new(count);
    }

    private sealed record Tick : INodeMessage;
}
