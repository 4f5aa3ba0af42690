using HaActors.Actors.Placement;
using HaActors.Net.Redundancy;
using static HaActors.Actors.Cluster.Connectivity;
using static HaActors.Actors.Vip.Ownership.OwnershipPhase;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>
/// The VRRP priority that this node requests for a VIP; null to stay out of the election. The first matching row applies. The redundancy
/// thread then applies <see cref="OwnerPriority.Adjust"/>, for the conditions that cannot wait for an actor.
/// </summary>
internal static class PriorityTable
{
    public static byte? Find(Assignment assignment, OwnershipPhase phase) => (assignment.Role, phase, assignment.Connectivity) switch
    {
        (VipRole.Excluded, _, _) or (_, Released, _) => null,
        (VipRole.Unranked, not (Elected or Owning), _) => null,

        // A node that receives nothing yields to any other. After an outage of all nodes, the planned owners stay.
        (_, Elected or Owning, Deserted or Isolated) when assignment.IsPlannedOwner => RankPriority.DeafOwner,
        (_, _, Deserted or Isolated) => RankPriority.Spared,

        // Backups. Only a prepared move outranks a healthy owner.
        (_, Agreed, _) => OwnerPriority.Planned,
        (_, NotAgreed, _) => OwnerPriority.Claiming,
        (_, Stopped or Delayed or Standby or Requested, _) => assignment.BackupPriority,

        // Owners that another node may replace without a planned move.
        (_, Yielding, _) => assignment.BackupPriority,
        _ when assignment.Tenure == Tenure.None => assignment.BackupPriority,
        (not VipRole.Unranked, _, Unconfirmed) when !assignment.IsPlannedOwner => assignment.BackupPriority,
        (VipRole.Successor, Elected, _) => assignment.BackupPriority,
        (VipRole.First or VipRole.Waiting, Elected, _) => OwnerPriority.Claiming,

        // Owners that outrank every backup. These rows decide between two of them when a partition heals.
        (_, _, IdleMinority) => OwnerPriority.Isolated,
        (_, _, Uncertain) when assignment.IsIncumbent => OwnerPriority.Provisional,
        (_, _, Uncertain or Unconfirmed) => OwnerPriority.Uncertain,
        (_, _, ServingMinority) or (VipRole.Fallback, _, _) => OwnerPriority.Provisional,
        (VipRole.Successor or VipRole.Unranked, _, _) => OwnerPriority.Holding,
        _ => OwnerPriority.Planned,
    };
}
