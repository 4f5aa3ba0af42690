using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Tls;

/// <summary>
/// Rotates the session ticket keys, and replicates them so that clients can resume their sessions after a failover. One per node.
/// Unless the cluster connection is authenticated and encrypted, it neither sends keys nor accepts any.
/// </summary>
internal sealed class TicketKeyActor : ReplicatedTableActor<SharedTicketKey>
{
    // The number of timer ticks per key period. A key is therefore replaced or deleted at most one twentieth of a period late.
    private const int TicksPerPeriod = 20;

    private readonly TicketKeyTable _table;
    private readonly bool _isClusterAuthenticated;
    private TimeSpan _period;

    public TicketKeyActor(ReplicationContext context, TicketKeyTable table, TimeSpan period, bool isClusterAuthenticated)
        : base("ticket keys", context)
    {
        (_table, _period, _isClusterAuthenticated) = (table, period, isClusterAuthenticated);
        Receive<Tick>(_ => RotateIfDue());
    }

    /// <param name="period">How long a key encrypts new tickets.</param>
    public static Props Props(ReplicationContext context, TicketKeyTable table, TimeSpan period, bool isClusterAuthenticated) =>
        Akka.Actor.Props.Create(() => new TicketKeyActor(context, table, period, isClusterAuthenticated));

    protected override void PreStart() => StartRotation();

    protected override void OnSettingsChanged(SettingsChanged changed)
    {
        _period = changed.Next.Node.TicketKeyRotation;
        StartRotation();
    }

    protected override IEnumerable<SharedTicketKey> ReadAll() => _isClusterAuthenticated ? _table.Export() : [];

    protected override bool IsValid(SharedTicketKey entry) => TicketKey.Import(entry.Secret) is not null;

    // Accept keys only from authenticated peers. An attacker who could add a key could forge the session ticket of a client that has a
    // certificate.
    protected override void Merge(IReadOnlyList<SharedTicketKey> entries)
    {
        if (_isClusterAuthenticated)
            _table.Merge(entries);
    }

    private void StartRotation()
    {
        RotateIfDue();
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, _period / TicksPerPeriod);
    }

    private void RotateIfDue()
    {
        var created = _table.RotateIfDue(_period);
        if (_isClusterAuthenticated && created.Count > 0)
            Publish(created);
    }

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
