using HaActors.Actors.Cluster;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip.Ownership;

namespace HaActors.Actors.Tests.Vip.Ownership;

/// <summary>Checks the guarantees of the table over all of its inputs.</summary>
public sealed class PriorityTableTests
{
    private static readonly (Assignment Assignment, OwnershipPhase Phase, byte? Priority)[] Cells =
    [
        .. from role in Enum.GetValues<VipRole>()
           from connectivity in Enum.GetValues<Connectivity>()
           from tenure in Enum.GetValues<Tenure>()
           from isPlanned in new[] { true, false }
           from phase in Enum.GetValues<OwnershipPhase>()
           let assignment = new Assignment(role, 214, "") { Connectivity = connectivity, Tenure = tenure, IsPlannedOwner = isPlanned }
           select (assignment, phase, PriorityTable.Find(assignment, phase)),
    ];

    [Fact]
    public void Only_a_prepared_move_outranks_a_healthy_owner()
    {
        var owners = Cells.Where(cell => cell.Phase == OwnershipPhase.Owning
            && cell.Assignment is { Tenure: not Tenure.None, Connectivity: <= Connectivity.IdleMinority });
        var backups = Cells.Where(cell => cell.Phase is < OwnershipPhase.Elected and not OwnershipPhase.Agreed);

        Assert.True(owners.Min(cell => cell.Priority) > backups.Max(cell => cell.Priority));
    }

    [Fact]
    public void Worse_connectivity_never_raises_the_priority_of_an_owner_with_peers() => Assert.All(
        Cells.Where(cell => cell.Assignment.Connectivity < Connectivity.IdleMinority),
        cell => Assert.False(
            PriorityTable.Find(cell.Assignment with { Connectivity = cell.Assignment.Connectivity + 1 }, cell.Phase) > cell.Priority));

    [Fact]
    public void Isolated_node_yields_in_every_role_and_phase() => Assert.Equal(
        RankPriority.DeafOwner, Cells.Where(cell => cell.Assignment.Connectivity == Connectivity.Isolated).Max(cell => cell.Priority));
}
