using HaActors.Lab.Explore.Faults;

namespace HaActors.Sim.Tests;

public sealed class OutageScheduleTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Every_kind_of_outage_occurs_for_every_cluster_size(int nodes)
    {
        Type[] kinds = [typeof(BlockedSwitchPort), typeof(SwitchRestart), typeof(PrivateOutage)];

        var rounds = Enumerable.Range(0, 300).Select(OutageSchedule.Generate)
            .Where(schedule => schedule.Nodes == nodes).SelectMany(schedule => schedule.Rounds);

        Assert.Empty(kinds.Except(rounds.SelectMany(round => round.Steps, (_, step) => step.Fault.GetType())));
    }
}
