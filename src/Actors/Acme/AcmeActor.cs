using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Acme;

/// <summary>
/// Replicates the <see cref="AcmeTable"/> and keeps the table's view of the peers up to date. One per node, even if ACME is not configured
/// yet. Unless the cluster connection is authenticated and encrypted, the actor neither sends entries nor accepts any.
/// </summary>
internal sealed class AcmeActor : ReplicatedTableActor<AcmeEntry>
{
    // How long a node without a majority waits before it orders a certificate. The node orders eventually, because a duplicate certificate
    // is better than an expired one.
    private static readonly TimeSpan HalfDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinorityDelay = TimeSpan.FromMinutes(5);

    private readonly AcmeTable _table;
    private readonly bool _isAuthenticated;
    private readonly TimeProvider _time;
    private readonly Action<ImmutableArray<AcmeEntry>> _onChanged;
    private readonly Dictionary<string, AcmeDigest> _digests = [];
    private ImmutableArray<string> _seeds;
    private List<NodeMember> _others = [];
    private string? _ownId;

    public AcmeActor(ReplicationContext context, AcmeTable table, ImmutableArray<string> seeds, bool isAuthenticated)
        : base("certificates", context)
    {
        (_table, _seeds, _isAuthenticated, _time) = (table, seeds, isAuthenticated, context.Time);
        var self = Self;
        _onChanged = entries => self.Tell(new TableChanged(entries));
        Receive<TableChanged>(OnTableChanged);
        Receive<AdminMessages.RetryOrders>(_ => Sender.Tell(RetryOrders(context.Node)));
    }

    public static Props Props(ReplicationContext context, AcmeTable table, ImmutableArray<string> seeds, bool isAuthenticated) =>
        Akka.Actor.Props.Create(() => new AcmeActor(context, table, seeds, isAuthenticated));

    protected override void PreStart()
    {
        _table.Changed += _onChanged;
        UpdatePeers(MinorityDelay);
    }

    protected override void PostStop()
    {
        _table.Changed -= _onChanged;
        _others = [];
        UpdatePeers(MinorityDelay);
    }

    protected override IEnumerable<AcmeEntry> ReadAll() => EntriesToSend(_table.Entries.Concat(_table.ListedEntries));

    protected override void Merge(IReadOnlyList<AcmeEntry> entries)
    {
        if (!_isAuthenticated)
            return;
        _table.Merge(entries.Select(entry => (entry as ListedAcmeEntry)?.Entry ?? entry));
        foreach (var digest in entries.OfType<AcmeDigest>().Where(each => each.Stamp > (_digests.GetValueOrDefault(each.Id)?.Stamp ?? -1)))
            _digests[digest.Id] = digest;
        UpdatePeers(_table.Peers.OrderDelay);
    }

    protected override void OnSettingsChanged(SettingsChanged changed) => _seeds = changed.Next.Seeds;

    protected override void OnSnapshot(ClusterSnapshot snapshot)
    {
        var members = snapshot.View.Nodes.Values;
        if (members.FirstOrDefault(node => node.Address.Equals(snapshot.View.Self)) is not { } own)
            return;

        foreach (var departed in _others.Select(IdOf).Except(members.Select(IdOf)))
            _digests.Remove(departed);
        (_ownId, _others) = (IdOf(own), [.. members.Where(node => node != own)]);
        UpdatePeers(Quorum.GetReachableShare(snapshot, _seeds) switch
        {
            ReachableShare.Majority => TimeSpan.Zero,
            ReachableShare.Half => HalfDelay,
            _ => MinorityDelay,
        });
    }

    // The digest reports to the ordering node that this one responds to the challenges.
    private void OnTableChanged(TableChanged changed)
    {
        var entries = EntriesToSend(changed.Entries);
        Replies.Add(_table.WhenApplied(), () => Publish(entries));
    }

    private AdminMessages.ChangeResult RetryOrders(string node) => _table.RetryFailedOrders(node) is > 0 and var count
        ? new(true, $"Retrying {count} failed {(count == 1 ? "order" : "orders")}. See haactors certificate show for the result.")
        : new(false, "no failed certificate order is waiting for its next attempt") { IsRedundant = true };

    private static AcmeEntry Wrap(AcmeEntry entry) => AcmeEntry.IsListed(entry.Id) ? new ListedAcmeEntry(entry) : entry;

    private static string IdOf(NodeMember node) => $"{node.Name}/{node.Incarnation}";

    private IEnumerable<AcmeEntry> EntriesToSend(IEnumerable<AcmeEntry> entries) =>
        _isAuthenticated && _ownId is not null && _others.Count > 0 ? entries.Select(Wrap).Append(_table.Digest with { Id = _ownId }) : [];

    private void UpdatePeers(TimeSpan orderDelay)
    {
        var digests = _others.Where(node => node.Reachable)
            .ToImmutableDictionary(node => node.Name, node => _digests.GetValueOrDefault(IdOf(node)));
        var since = orderDelay == _table.Peers.OrderDelay ? _table.Peers.Since : _time.GetTimestamp();
        _table.Peers = new AcmePeers(digests, orderDelay, since)
        {
            IsUnauthenticated = !_isAuthenticated && _others.Count > 0,
            IsStarting = _ownId is null,
        };
    }

    private sealed record TableChanged(ImmutableArray<AcmeEntry> Entries) : INodeMessage;
}
