using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Replication;

/// <summary>
/// Base class of an actor that owns a replicated table. It connects a <see cref="Replicator"/> to the actors with the same path on the
/// other nodes. To add a table:
/// <list type="number">
/// <item>Add its entry type to <see cref="EntryJson"/>.</item>
/// <item>Implement <see cref="ReadAll"/> and <see cref="Merge"/>, and call <see cref="Publish"/> after each local change.</item>
/// <item>Register the actor as a child of the guardian that receives <see cref="ClusterSnapshot"/>.</item>
/// </list>
/// </summary>
/// <typeparam name="TEntry">An immutable record of at most <see cref="Outbox.MaxEntryBytes"/> as JSON.</typeparam>
internal abstract class ReplicatedTableActor<TEntry> : ReceiveActor, IWithTimers
    where TEntry : class
{
    private static readonly TimeSpan RetransmitTick = TimeSpan.FromMilliseconds(500);

    // A "limit reached" problem stays in the status for this long after the limit was last reached, and is logged at most once in this
    // time.
    private static readonly TimeSpan BoundLifetime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(2);

    // Frees a wait whose requester has its own, shorter timeout.
    private static readonly TimeSpan AbandonTimeout = TimeSpan.FromMinutes(1);

    private readonly List<Confirmation> _confirmations = [];
    private readonly string _table;
    private readonly ReplicationContext _context;
    private readonly Dictionary<string, long> _boundLoggedAt = [];
    private readonly Replicator _replicator;
    private Dictionary<string, NodeMember> _members = [];
    private ClusterSnapshot? _snapshot;
    private bool _hasLoggedInvalidEntry;

    /// <param name="table">The table's name in messages, such as "bans".</param>
    protected ReplicatedTableActor(string table, ReplicationContext context)
    {
        (_table, _context) = (table, context);
        _replicator = new Replicator(Random.Shared.NextInt64(1, 1L << 62), () => Encode(ReadAll()), context.Settings.MaxBacklogBytes);

        Receive<SettingsChanged>(changed =>
        {
            // The reload may have increased a limit. If it is still reached, the problem is reported again.
            context.Problems.Clear(ProblemKind.TableFull, subject => subject.StartsWith($"{table}: ", StringComparison.Ordinal));
            _boundLoggedAt.Clear();
            OnSettingsChanged(changed);
        });
        Receive<ClusterSnapshot>(snapshot =>
        {
            _snapshot = snapshot;
            OnSnapshot(snapshot);
            OnMembership(snapshot.View);
        });
        Receive<ReplicationMessages.Page>(OnPage);
        Receive<ReplicationMessages.Ack>(ack => OnAck(SenderId, ack));
        Receive<ReplyQueue.Arrived>(_ =>
        {
            Replies.Run();
            Flush();
        });
        Receive<Confirmation>(Complete);
        Receive<Retransmit>(_ => OnRetransmit());
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected ILoggingAdapter Log { get; } = Context.GetLogger();

    /// <summary>For a table in the worker. A page is acknowledged after the replies that <see cref="Merge"/> has added.</summary>
    protected ReplyQueue Replies { get; } = new(Context.Self);

    private string SenderId => $"{Sender.Path.Address.Host}:{Sender.Path.Address.Port}";

    /// <summary>
    /// Enumerates the entries for a full copy. The actor handles other messages between two steps of the enumeration, so return a copy
    /// of any collection that cannot be modified while it is enumerated.
    /// </summary>
    protected abstract IEnumerable<TEntry?> ReadAll();

    /// <summary>Implements <see cref="ReadAll"/> for a table in the worker. Yields null while the next entry has not arrived.</summary>
    protected IEnumerable<TEntry?> ReadWithoutWaiting(IAsyncEnumerable<TEntry> source)
    {
        var entries = source.GetAsyncEnumerator();
        var hasEntry = false;
        do
        {
            var step = MoveNextAsync();
            if (!step.IsCompleted)
                Replies.Notify(step);
            while (!step.IsCompleted)
                yield return null;
            if (step.Exception is { } failure)
                throw failure;
            if (hasEntry)
                yield return entries.Current;
        }
        while (hasEntry);

        async Task MoveNextAsync() => hasEntry = await entries.MoveNextAsync();
    }

    /// <summary>Merges entries from a peer. The result must not depend on their order or on duplicates.</summary>
    protected abstract void Merge(IReadOnlyList<TEntry> entries);

    /// <summary>Validates an entry from a peer before it is merged.</summary>
    protected virtual bool IsValid(TEntry entry) => true;

    protected virtual void OnSettingsChanged(SettingsChanged changed)
    {
    }

    protected virtual void OnSnapshot(ClusterSnapshot snapshot)
    {
    }

    /// <summary>
    /// Sends entries to all peers. Apply the entries to the local table first, because a peer may be sent a full copy of the table instead
    /// of these entries.
    /// </summary>
    protected void Publish(IEnumerable<TEntry> entries)
    {
        if (!_replicator.HasPeers)
            return;

        foreach (var peer in _replicator.Publish(Encode(entries).OfType<byte[]>()))
        {
            ReportLimitReached(
                _members[peer].Name,
                $"Replication of {_table} to {_members[peer].Name} fell more than {_context.Settings.MaxBacklogBytes >> 20} MB behind, "
                + "so the whole table is sent again. Check that node's load and network, or raise ha.replication.max-backlog-mb.");
        }

        Flush();
    }

    /// <summary>Waits briefly for the peers to acknowledge what has been published. Returns the nodes that have not.</summary>
    protected Task<ImmutableArray<string>> ConfirmAsync()
    {
        var unreached = new TaskCompletionSource<ImmutableArray<string>>();
        Await(_members.Values.Where(node => node.Reachable), ConfirmationTimeout, late =>
        {
            var disconnected = _snapshot is null ? [] : _context.FindUnreached(_snapshot);
            unreached.SetResult([.. disconnected.Union(late.Select(node => node.Name))]);
        });
        return unreached.Task;
    }

    /// <summary>Runs an action once a node has acknowledged what has been published, or at once if that node is not a peer.</summary>
    protected void WhenAcknowledged(string node, Action action) =>
        Await(_members.Values.Where(member => member.Name == node), AbandonTimeout, late =>
        {
            if (late.Count == 0)
                action();
        });

    public override void AroundPostStop()
    {
        _confirmations.ToList().ForEach(Complete);
        base.AroundPostStop();
    }

    /// <summary>Makes all peers send their tables again. Call it when this node can store entries that it discarded earlier.</summary>
    protected void RequestFullCopies()
    {
        _replicator.RequestFullCopies();
        Flush();
    }

    /// <summary>
    /// Reports in the status, the log and the events that a size limit was reached. Call it repeatedly while the condition lasts.
    /// </summary>
    /// <param name="subject">The name of the node, frontend or backend concerned.</param>
    protected void ReportLimitReached(string subject, string text)
    {
        _context.Problems.Raise(ProblemKind.TableFull, $"{_table}: {subject}", text, lifetime: BoundLifetime);
        if (_boundLoggedAt.TryGetValue(subject, out var loggedAt) && _context.Time.GetElapsedTime(loggedAt) < BoundLifetime)
            return;

        _boundLoggedAt[subject] = _context.Time.GetTimestamp();
        Log.Warning("{0}", text);
        Context.Parent.Tell(new EventMessages.WarningRaised(subject, text));
    }

    private void OnMembership(Membership view)
    {
        _members = view.Nodes.Values
            .Where(node => !node.Address.Equals(view.Self))
            .DistinctBy(node => node.Endpoint)
            .ToDictionary(node => node.Endpoint);
        _replicator.SetMembers([.. _members.Select(each => new Replicator.Member(each.Key, each.Value.Incarnation, IsPeer(each.Value)))]);
        Flush();

        static bool IsPeer(NodeMember node) => node.IsFullMember && node.Reachable;
    }

    private void OnPage(ReplicationMessages.Page page)
    {
        MergeValid(EntryCodec<TEntry>.Decode(page.Entries.Span));
        var sender = Sender;
        var peer = SenderId;
        Replies.Add(Task.CompletedTask, () => sender.Tell(_replicator.OnPage(peer, page)));
        Flush();
    }

    private void OnAck(string peer, ReplicationMessages.Ack ack)
    {
        _replicator.OnAck(peer, ack);
        Flush();
        UpdateConfirmations();
    }

    /// <param name="onEnded">Receives the peers that have not acknowledged in time.</param>
    private void Await(IEnumerable<NodeMember> peers, TimeSpan timeout, Action<List<NodeMember>> onEnded)
    {
        var confirmation = new Confirmation([.. peers], onEnded);
        _confirmations.Add(confirmation);
        Timers.StartSingleTimer(confirmation, confirmation, timeout);
        UpdateConfirmations();
    }

    private void UpdateConfirmations()
    {
        foreach (var confirmation in _confirmations.ToList())
        {
            confirmation.Awaited.RemoveAll(node => _replicator.IsUpToDate(node.Endpoint));
            if (confirmation.Awaited.Count == 0)
                Complete(confirmation);
        }
    }

    private void Complete(Confirmation confirmation)
    {
        Timers.Cancel(confirmation);
        _confirmations.Remove(confirmation);
        confirmation.OnEnded(confirmation.Awaited);
    }

    private void OnRetransmit()
    {
        Send(_replicator.Tick());
        Flush();
    }

    private void MergeValid(IReadOnlyList<TEntry?> entries)
    {
        var valid = entries.OfType<TEntry>().Where(IsValid).ToList();
        if (valid.Count < entries.Count && !_hasLoggedInvalidEntry)
        {
            _hasLoggedInvalidEntry = true;
            Log.Warning("Ignored invalid entries for {0} from {1}. Check that all nodes run the same version.", _table, SenderId);
        }

        if (valid.Count > 0)
            Merge(valid);
    }

    private IEnumerable<byte[]?> Encode(IEnumerable<TEntry?> entries)
    {
        foreach (var bytes in entries.Select(entry => entry is null ? null : EntryCodec<TEntry>.Encode(entry)))
        {
            if (bytes is null || bytes.Length <= Outbox.MaxEntryBytes)
            {
                yield return bytes;
            }
            else
            {
                Log.Error("An entry of {0} is not replicated: its size of {1} bytes exceeds the limit of {2}.",
                    _table, bytes.Length, Outbox.MaxEntryBytes);
            }
        }
    }

    private void Flush()
    {
        Send(_replicator.Flush());
        if (_replicator.IsIdle)
            Timers.Cancel(Retransmit.Instance);
        else if (!Timers.IsTimerActive(Retransmit.Instance))
            Timers.StartSingleTimer(Retransmit.Instance, Retransmit.Instance, RetransmitTick);
    }

    private void Send(List<(string To, ReplicationMessages.Page Page)> pages)
    {
        foreach (var (to, page) in pages)
            Context.SelectOnNode(_members[to].Address).Tell(page);
    }

    private sealed record Confirmation(List<NodeMember> Awaited, Action<List<NodeMember>> OnEnded) : INodeMessage;

    private sealed class Retransmit : INodeMessage
    {
        public static readonly Retransmit Instance = new();
    }
}
