using HaActors.Actors.Health;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

public sealed class ProbeAssignmentTrackerTests
{
    [Fact]
    public void Initial_probe_assignment_is_not_reported_as_a_change() => Assert.Empty(RosterOf(probedBy: 0).Changes(Snapshots.Of(3)));

    [Fact]
    public void Last_remaining_node_probes_all_servers_again()
    {
        var roster = RosterOf(probedBy: 1);
        var resting = roster.Changes(Snapshots.Of(9)).Select(change => change.Server).ToList();

        Assert.NotEmpty(resting);
        Assert.Equal(resting.Select(server => (server, ProbeAssignment.Initial)), roster.Changes(Snapshots.Of(1)));
    }

    private static ProbeAssignmentTracker RosterOf(int probedBy) =>
        new(
            Samples.Settings("h1", []) with
            {
                Backends = [Samples.Backend with { Check = Samples.Backend.Check! with { ProbedBy = probedBy } }],
            });
}
