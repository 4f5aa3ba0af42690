using System.Collections.Immutable;
using Akka.Actor;
using Akka.DistributedData;
using Akka.Event;
using HaActors.Actors.Barrier;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Commands;

/// <summary>
/// Owns this node's <see cref="OperatorIntent"/>: replicates it through Akka.DistributedData, stores it, and publishes each change. One per
/// node, created by the guardian. Akka's replicator loses its data when the actor system ends, so this actor refills it from
/// <see cref="IntentHolder"/> at each start.
/// </summary>
public sealed class IntentActor : ReceiveActor, IWithTimers
{
    /// <summary>
    /// The settings of Akka's replicator in the actor system's configuration. A gossip message carries two shards, so it stays below Akka's
    /// maximum frame size of 128 kB even if both shards are full.
    /// </summary>
    public const string ReplicatorSettings =
        $"distributed-data {{ role = {Membership.IntentRole}, gossip-interval = 1s, notify-subscribers-interval = 1s, "
        + $"max-delta-elements = 2 }}";

    private const int MaxLoggedEntries = 10;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly PendingWrites _writes = new(Context.Parent);
    private readonly Dictionary<string, IntentShard> _received = [];
    private readonly string _node;
    private readonly IntentHolder _memory;
    private readonly TimeProvider _time;
    private readonly NodeTimings _timings;
    private readonly IActorRef _replicator = Context.GetReplicator();
    private Membership? _view;
    private IEnumerable<ClusterMessages.NodeReport> _reports = [];

    public IntentActor(string node, IntentHolder memory, TimeProvider time, NodeTimings timings)
    {
        (_node, _memory, _time, _timings) = (node, memory, time, timings);

        Receive<IntentMessages.Write>(OnWrite);
        Receive<IntentMessages.CleanUp>(cleanUp => WriteUnconfirmed(cleanUp.Entries));
        Receive<BarrierStep.MergeIntent>(OnMergeIntent);
        Receive<BarrierMessages.Settled>(_writes.OnSettled);
        Receive<Changed>(OnShardChanged);
        Receive<ApplyReceived>(_ => OnApplyReceived());
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<UpdateSuccess>(success => _writes.OnShardConfirmed(success.Request as long?));
        Receive<IUpdateResponse>(_ => { }); // On failure the write times out, and gossip delivers the shard later.
        Receive<ReplicationTimedOut>(timeout => _writes.OnReplicationTimedOut(timeout.Id, [.. LaggingMembers]));
        Receive<Saved>(saved => _writes.OnSaved(saved.Id, saved.Failure));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private OperatorIntent Intent => _memory.Current;

    private IEnumerable<NodeMember> Replicas => _view?.ReachablePeers ?? [];

    // Akka's replicator does not name the members that failed to confirm a write, but their reports show it.
    private IEnumerable<string> LaggingMembers => (_view?.Nodes.Keys ?? [])
        .Except(_reports.Where(report => report.IntentDigest == Intent.Digest).Select(report => report.Node).Append(_node));

    public static Props Props(string node, IntentHolder memory, TimeProvider time, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new IntentActor(node, memory, time, timings));

    protected override void PreStart()
    {
        foreach (var key in IntentShard.Keys)
            _replicator.Tell(Dsl.Subscribe(key, Self));
        Replicate(Intent.Entries.Values);

        // Saving at startup detects an unusable state folder before an operator's command depends on it.
        Save(null);
    }

    private void OnWrite(IntentMessages.Write write)
    {
        var now = _time.GetUtcNow();
        var entries = write.Values.Select(value => EntryFor(value, now)).ToList();
        Apply(entries, save: false);
        _writes.Add(write.Id, shards: Replicate(entries, write.Id), isMember: _view?.SelfIsUp == true, write.ChangesTraffic);
        if (write.ChangesTraffic)
            Context.Parent.Tell(new BarrierMessages.Settle(write.Id) { Entries = [.. entries] });
        Timers.StartSingleTimer(write.Id, new ReplicationTimedOut(write.Id), _timings.IntentWriteTimeout);
        Save(write.Id);
    }

    private void OnMergeIntent(BarrierStep.MergeIntent step)
    {
        // The replicator needs the entries too, in case the origin fails before its own write arrives.
        var entries = step.Entries.Where(entry => IntentShard.IsNew(Intent.Entries, entry)).ToList();
        Apply(entries);
        foreach (var (key, shard) in IntentShard.Split(entries))
            _replicator.Tell(new Update(key, IntentShard.Empty, WriteLocal.Instance, known => known.Merge(shard)));
        Context.Parent.Tell(new BarrierStep.Done(step));
    }

    // Shard changes are applied in batches, because each application rebuilds the whole operator state and all server pools, and one
    // command for a large backend changes every shard.
    private void OnShardChanged(Changed changed)
    {
        _received[changed.Key.Id] = (IntentShard)changed.Data;
        if (!Timers.IsTimerActive(nameof(ApplyReceived)))
            Timers.StartSingleTimer(nameof(ApplyReceived), ApplyReceived.Instance, _timings.ReportDelay);
    }

    private void OnApplyReceived()
    {
        Apply(_received.Values.SelectMany(shard => shard.Entries.Values));
        _received.Clear();
    }

    private IntentEntry EntryFor(IntentValue value, DateTimeOffset now) => IntentEntry.CreateNext(
        Intent.Entries.GetValueOrDefault(value.Key),
        value.Key,
        value.Value,
        Math.Max(Math.Max(value.MinStamp, IntentShard.MinStampOf(Intent.Entries, value.Key)), now.ToUnixTimeMilliseconds()),
        _node);

    private void WriteUnconfirmed(ImmutableArray<IntentEntry> entries)
    {
        Apply(entries);
        Replicate(entries);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        var known = Replicas.Select(node => node.Incarnation).ToHashSet();
        _view = snapshot.View;
        _reports = snapshot.Reports.Values;

        // Send the operator state to a new member immediately instead of waiting for gossip, because the member must know which nodes are
        // drained before it makes a placement plan.
        if (Replicas.Any(node => !known.Contains(node.Incarnation)))
            Replicate(Intent.Entries.Values);

        // If a peer's report shows that its operator settings differ, fetch the replicator's pending changes now instead of waiting for its
        // timer.
        if (snapshot.Reports.Values.Any(report => report.IntentDigest is { } digest && digest != Intent.Digest))
            _replicator.Tell(FlushChanges.Instance);

        // A node that was admitted after "node forget" clears the mark, so that it is reported as down again if it fails.
        var self = $"{_view.Self.Host}:{_view.Self.Port}";
        var forgotten =
            Intent.Forgotten.FirstOrDefault(mark => mark.Node == self || (mark.Node == _node && _memory.MayReturn(mark.UnixMs)));
        if (_view.SelfIsUp && forgotten is not null)
            WriteUnconfirmed([EntryFor(new IntentValue(new IntentKey(IntentKey.Forgotten, forgotten.Node), ""), _time.GetUtcNow())]);
    }

    /// <returns>The number of shards that the entries were written to.</returns>
    private int Replicate(IEnumerable<IntentEntry> entries, long? id = null)
    {
        var peers = Replicas.Count();
        IWriteConsistency consistency = peers == 0 ? WriteLocal.Instance : new WriteTo(peers + 1, _timings.IntentWriteTimeout);
        var shards = IntentShard.Split(entries).ToList();
        foreach (var (key, shard) in shards)
            _replicator.Tell(new Update(key, IntentShard.Empty, consistency, known => known.Merge(shard), id));
        return shards.Count;
    }

    private void Apply(IEnumerable<IntentEntry> entries, bool save = true)
    {
        var before = Intent;
        var newer = entries.Where(entry => IntentShard.IsNew(before.Entries, entry)).ToList();
        if (newer.Count == 0)
            return;

        _memory.Current = before.Merge(newer);
        LogChanges([.. newer.Where(entry => entry.Kind is not (IntentKey.DrillPin or IntentKey.Canary)
            && entry.Value != before.ValueOf(entry.Key))]);
        foreach (var winner in newer)
        {
            if (before.Entries.TryGetValue(winner.Key, out var loser) && winner.ConflictsWith(loser))
                ReportConflict(winner, loser);
        }

        Context.Parent.Tell(Intent);
        if (save)
            Save(null);
    }

    private void LogChanges(List<IntentEntry> changes)
    {
        foreach (var entry in changes.Take(MaxLoggedEntries))
        {
            var isHold = changes.Exists(each => each.Key.Kind == IntentKey.ServerHold && each.Stamp == entry.Stamp);
            var source = isHold ? "hold-failed-servers" : "Operator command";
            _log.Info("{0} on {1}: {2} is {3}", source, entry.Node, entry.Key, Describe(entry));
        }

        if (changes.Count > MaxLoggedEntries)
            _log.Info("Operator commands changed {0} more settings", changes.Count - MaxLoggedEntries);
    }

    // Every node that held the losing value logs the conflict. The event is raised only by the node that wrote the losing value, unless
    // that node has left the cluster.
    private void ReportConflict(IntentEntry winner, IntentEntry loser)
    {
        var text = $"Conflicting commands for {winner.Key}: {Describe(loser)} from {loser.Node} was discarded, because"
            + $" {Describe(winner)} from {winner.Node} is later. Repeat the discarded command if you still want it.";
        _log.Warning("{0}", text);
        if (loser.Node == _node || _view?.Nodes.ContainsKey(loser.Node) != true)
            Context.Parent.Tell(new EventMessages.WarningRaised(winner.Subject, text));
    }

    private static string Describe(IntentEntry entry) => entry.Value.Length > 0 ? $"\"{entry.Value}\"" : "unset";

    private void Save(long? id)
    {
        if (_memory.Store is { } store)
            store.SaveAsync(Intent).PipeTo(Self, success: failure => new Saved(id, failure));
        else
            _writes.OnSaved(id, null);
    }

    private sealed record Saved(long? Id, string? Failure) : INodeMessage;

    private sealed record ReplicationTimedOut(long Id) : INodeMessage;

    private sealed class ApplyReceived : INodeMessage
    {
        public static readonly ApplyReceived Instance = new();
    }
}
