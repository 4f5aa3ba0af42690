using System.Collections.Immutable;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>The results of the relay's path tests for one VIP.</summary>
/// <param name="Proven">The sources of the heartbeats of the peers that return segments.</param>
/// <param name="Unreached">The names of the members that have failed the test so far.</param>
/// <param name="IsBlocked">True if a member has failed for so long that the network must be filtering.</param>
public sealed record RelayProof(ImmutableArray<MacAddress> Proven, ImmutableArray<string> Unreached, bool IsBlocked)
{
    public static readonly RelayProof None = new([], [], IsBlocked: false);

    /// <summary>True if a node has sessions of another program's database on the VIP, which a takeover would reset.</summary>
    public bool HasDatabase { get; init; }

    /// <summary>True if the owner has announced a silence, during which it keeps the VIP.</summary>
    public bool IsReserved { get; init; }

    /// <param name="owner">Default if the owner is unknown.</param>
    public RelayEvidence EvidenceFor(MacAddress owner)
    {
        if (HasDatabase)
            return RelayEvidence.Database;
        if (Proven.AsSpan().Contains(owner))
            return RelayEvidence.Proven;
        return IsBlocked ? RelayEvidence.Blocked : RelayEvidence.Untested;
    }

    public bool Equals(RelayProof? other) =>
        other is not null && (IsBlocked, HasDatabase, IsReserved) == (other.IsBlocked, other.HasDatabase, other.IsReserved)
        && Proven.SequenceEqual(other.Proven) && Unreached.SequenceEqual(other.Unreached);

    public override int GetHashCode() => (Proven.Length, Unreached.Length, IsBlocked).GetHashCode();
}
