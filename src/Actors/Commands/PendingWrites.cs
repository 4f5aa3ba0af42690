using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Barrier;
using HaActors.Actors.Intent;

namespace HaActors.Actors.Commands;

/// <summary>
/// Tracks writes of operator state that are acknowledged only after they have been saved locally and confirmed by the other nodes. Owned by
/// the intent actor.
/// </summary>
/// <param name="guardian">Passes a confirmation on after it has applied the change, so that the next command finds the new servers.</param>
internal sealed class PendingWrites(IActorRef guardian)
{
    private const string NotAMember = "This node is not a member of a cluster now, so only this node has applied the change.";

    private readonly Dictionary<long, PendingWrite> _writes = [];

    /// <param name="shards">The number of confirmations to wait for.</param>
    /// <param name="isMember">
    /// False if this node is outside the cluster. A confirmation from the replicator then covers only this node.
    /// </param>
    public void Add(long id, int shards, bool isMember, bool awaitsBarrier) =>
        _writes[id] = new PendingWrite(shards, IsSaved: false, isMember ? [] : [NotAMember]) { AwaitsBarrier = awaitsBarrier };

    public void OnSettled(BarrierMessages.Settled settled) => Update(settled.Id, write => write with
    {
        AwaitsBarrier = false,
        Lagging = [.. write.Lagging.Union(settled.Unconfirmed)],
        Warnings = [.. write.Warnings, .. settled.Warnings],
    });

    public void OnShardConfirmed(long? id) => Update(id, write => write with { Shards = write.Shards - 1 });

    public void OnReplicationTimedOut(long id, ImmutableArray<string> lagging) =>
        Update(id, write => write.Shards > 0 ? write with { Shards = 0, Lagging = [.. write.Lagging.Union(lagging)] } : write);

    public void OnSaved(long? id, string? failure) => Update(id, write => write with
    {
        IsSaved = true,
        Warnings = failure is null ? write.Warnings : [.. write.Warnings, failure],
    });

    private void Update(long? id, Func<PendingWrite, PendingWrite> change)
    {
        if (id is not { } key || !_writes.Remove(key, out var write))
            return;

        write = change(write);
        if (write is { IsSaved: true, Shards: <= 0, AwaitsBarrier: false })
            guardian.Tell(new IntentMessages.Written(key, string.Join(' ', write.Warnings)) { Unconfirmed = write.Lagging });
        else
            _writes[key] = write;
    }

    private sealed record PendingWrite(int Shards, bool IsSaved, string[] Warnings)
    {
        public bool AwaitsBarrier { get; init; }

        public ImmutableArray<string> Lagging { get; init; } = [];
    }
}
