using Akka.Actor;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Replicates the downloaded keys of <c>jwt</c>. A standby gets no tokens, so it could otherwise miss a rotation that the provider's outage
/// follows. One per node, created by the guardian.
/// </summary>
internal sealed class KeySetActor : ReplicatedTableActor<KeySet>
{
    private readonly KeySetTable _table;
    private readonly Action<KeySet> _onChanged;

    public KeySetActor(ReplicationContext context, KeySetTable table)
        : base("key sets", context)
    {
        var self = Self;
        (_table, _onChanged) = (table, set => self.Tell(new Changed(set)));
        Receive<Changed>(changed => Publish([changed.Set]));
    }

    public static Props Props(ReplicationContext context, KeySetTable table) =>
        Akka.Actor.Props.Create(() => new KeySetActor(context, table));

    protected override void PreStart() => _table.Changed += _onChanged;

    protected override void PostStop() => _table.Changed -= _onChanged;

    protected override IEnumerable<KeySet> ReadAll() => _table.ReadAll();

    protected override bool IsValid(KeySet entry) => entry.IsValid();

    protected override void Merge(IReadOnlyList<KeySet> entries)
    {
        foreach (var entry in entries)
            _table.Merge(entry);
    }

    private sealed record Changed(KeySet Set) : INodeMessage;
}
