using HaActors.Actors.Health;
using HaActors.Actors.Tests.Cluster;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

public sealed class DutyRosterTests
{
    [Fact]
    public void Checks_are_not_told_what_they_began_with() => Assert.Empty(RosterOf(probedBy: 0).Changes(Pictures.Of(3)));

    [Fact]
    public void Node_that_is_left_alone_takes_all_duties_back()
    {
        var roster = RosterOf(probedBy: 1);
        var resting = roster.Changes(Pictures.Of(9)).Select(change => change.Server).ToList();

        Assert.NotEmpty(resting);
        Assert.Equal(resting.Select(server => (server, CheckDuty.Alone)), roster.Changes(Pictures.Of(1)));
    }

    private static DutyRoster RosterOf(int probedBy) =>
        new(Samples.Settings("h1", []) with { Backends = [Samples.Backend with { Check = Samples.Backend.Check! with { ProbedBy = probedBy } }] });
}
