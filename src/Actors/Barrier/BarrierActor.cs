using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Barrier;

/// <summary>
/// Runs <see cref="BarrierMessages.Settle"/> in two phases. First every node applies the change and sends its counts to the others. Then
/// every node publishes the counts to its tables. One per node, created by the guardian.
/// </summary>
internal sealed class BarrierActor : ReceiveActor, IWithTimers
{
    /// <summary>So many of the longest entries fit into one cluster message.</summary>
    internal const int EntriesPerPage = 32;

    private readonly string _node;
    private readonly TimeSpan _timeout;
    private readonly Dictionary<long, PendingBarrier> _pending = [];
    private readonly Dictionary<string, ReceivedPages> _pages = [];
    private ClusterSnapshot _snapshot = ClusterSnapshot.Empty(Context.GetSelfMember().Address);
    private long _lastId;

    public BarrierActor(string node, TimeSpan timeout)
    {
        (_node, _timeout) = (node, timeout);

        Receive<BarrierMessages.Settle>(Begin);
        Receive<BarrierMessages.Applied>(OnApplied);
        Receive<BarrierMessages.Published>(OnPublished);
        Receive<TimedOut>(OnTimedOut);
        Receive<ClusterSnapshot>(OnSnapshot);

        Receive<BarrierMessages.Apply>(OnApply);
        Receive<BarrierMessages.Publish>(publish => Context.Parent.Tell(new BarrierStep.PublishReports(new(publish.Id, Sender))));
        Receive<BarrierStep.Done>(done => OnStepDone(done.Step));
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(string node, TimeSpan timeout) => Akka.Actor.Props.Create(() => new BarrierActor(node, timeout));

    private void OnApply(BarrierMessages.Apply page)
    {
        if (!_pages.TryGetValue(page.Origin, out var received) || received.Id != page.Id)
            _pages[page.Origin] = received = new ReceivedPages(page.Id, []);
        received.Entries.AddRange(page.Entries);
        if (received.Entries.Count < page.Total)
            return;

        _pages.Remove(page.Origin);
        Context.Parent.Tell(new BarrierStep.MergeIntent(new(page.Id, Sender, page.Origin), [.. received.Entries]));
    }

    private void OnStepDone(BarrierStep step)
    {
        var pass = step.Pass;
        object next = step switch
        {
            BarrierStep.MergeIntent => new BarrierStep.AwaitSnapshot(pass),
            BarrierStep.AwaitSnapshot => new BarrierStep.SettleTraffic(pass),
            BarrierStep.SettleTraffic => new BarrierStep.SendReport(pass),
            BarrierStep.SendReport => new BarrierStep.SendTotals(pass),
            BarrierStep.SendTotals => new BarrierMessages.Applied(pass.Id, _node, pass.Outcome),

            BarrierStep.PublishReports => new BarrierStep.PublishTotals(pass),
            BarrierStep.PublishTotals => new BarrierMessages.Published(pass.Id, _node),
            _ => throw new ArgumentOutOfRangeException(nameof(step)),
        };
        var receiver = next is BarrierStep ? Context.Parent : pass.ReplyTo;
        receiver.Tell(next);
    }

    private void Begin(BarrierMessages.Settle request)
    {
        var barrier = new PendingBarrier(++_lastId, request, Sender);
        _pending[barrier.Id] = barrier;
        var reachable = _snapshot.View.Nodes.Values.Where(node => node.Reachable).Select(node => node.Name);
        barrier.Awaited.UnionWith(reachable.Except(request.Skipped).Append(_node));
        StartTimer(barrier);
        SendRequest(barrier, _node, Self);
        UpdatePeers(barrier);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        foreach (var barrier in _pending.Values.Where(barrier => !barrier.IsPublishing).ToList())
            UpdatePeers(barrier);
    }

    // A joining peer is awaited too, because it may own VIPs.
    private void UpdatePeers(PendingBarrier barrier)
    {
        foreach (var name in barrier.Awaited.Where(name => name != _node).ToList())
        {
            if (_snapshot.View.Nodes.GetValueOrDefault(name) is not { IsLeaving: false } peer)
                Record(barrier, name, SettleOutcome.MayLag);
            else if (peer.IsUp && _snapshot.HasReported(peer) && !barrier.Asked.ContainsKey(name))
                SendRequest(barrier, name, Context.SelectOnNode(peer.Address));
        }
    }

    // The request carries the entries, because Akka's replicator confirms a write only for all nodes together.
    private void SendRequest(PendingBarrier barrier, string node, ICanTell actor)
    {
        barrier.Asked[node] = actor;
        var entries = barrier.Request.Entries;
        foreach (var page in entries.Chunk(EntriesPerPage).DefaultIfEmpty([]))
            actor.Tell(new BarrierMessages.Apply(barrier.Id, _node, [.. page], entries.Length), Self);
    }

    private void OnApplied(BarrierMessages.Applied applied)
    {
        if (_pending.GetValueOrDefault(applied.Id) is not { IsPublishing: false } barrier)
            return;
        barrier.Replied.Add(applied.Node);
        Record(barrier, applied.Node, applied.Outcome);
    }

    private void Record(PendingBarrier barrier, string node, SettleOutcome? outcome)
    {
        barrier.Outcomes[node] = outcome;
        barrier.Awaited.Remove(node);
        if (barrier.Awaited.Count > 0)
            return;

        barrier.IsPublishing = true;
        StartTimer(barrier);
        barrier.Awaited.UnionWith(barrier.Asked.Keys.Intersect(barrier.Replied).Append(_node));
        foreach (var name in barrier.Awaited)
            barrier.Asked[name].Tell(new BarrierMessages.Publish(barrier.Id), Self);
    }

    private void OnPublished(BarrierMessages.Published published)
    {
        if (_pending.TryGetValue(published.Id, out var barrier) && barrier.Awaited.Remove(published.Node) && barrier.Awaited.Count == 0)
            Complete(barrier);
    }

    private void OnTimedOut(TimedOut timeout)
    {
        var barrier = _pending[timeout.Id];
        if (barrier.IsPublishing)
        {
            foreach (var node in barrier.Awaited)
                barrier.Outcomes[node] = null;
            Complete(barrier);
            return;
        }

        // The other nodes still publish their counts.
        foreach (var node in barrier.Awaited.ToList())
            Record(barrier, node, null);
    }

    private void Complete(PendingBarrier barrier)
    {
        _pending.Remove(barrier.Id);
        Timers.Cancel(barrier.Id);
        var reports = _snapshot.Reports.Values.Where(report => barrier.Replied.Contains(report.Node));
        barrier.Requester.Tell(barrier.BuildReply(isIntentEqual: reports.All(report => report.IntentDigest == _snapshot.Intent.Digest)));
    }

    private void StartTimer(PendingBarrier barrier) => Timers.StartSingleTimer(barrier.Id, new TimedOut(barrier.Id), _timeout);

    private sealed record ReceivedPages(long Id, List<IntentEntry> Entries);

    private sealed record TimedOut(long Id) : INodeMessage;
}
