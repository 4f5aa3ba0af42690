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

    [Theory]
    [InlineData("127.77.0.11", false)]
    [InlineData("127.77.0.12", true)]
    [InlineData("h2.example.com", true)]
    [InlineData("127.77.0.99", false)]
    public void Locally_probed_server_is_left_to_its_node_while_that_is_reachable(string host, bool isLeftToPeer)
    {
        var check = Samples.Check with { ProbedBy = 1, IsProbedLocally = true };
        var backend = Samples.Backend with { Check = check, Servers = [new("s1", host, 25, 100, false)] };
        var roster = new ProbeAssignmentTracker(Samples.Settings("h1", []) with { Backends = [backend] });

        Assert.Equal(isLeftToPeer, roster.Changes(Snapshots.Of(3)).Any(change => !change.Duty.IsAssigned));
        var withoutPeer = Snapshots.Of(3).With("h2", node => node with { Reachable = false });
        Assert.Equal(isLeftToPeer, roster.Changes(withoutPeer).Any(change => change.Duty.IsAssigned));
    }

    private static ProbeAssignmentTracker RosterOf(int probedBy) =>
        new(
            Samples.Settings("h1", []) with
            {
                Backends = [Samples.Backend with { Check = Samples.Backend.Check! with { ProbedBy = probedBy } }],
            });
}
