using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Monitoring;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Monitoring;

public sealed class StoppedMembersTests
{
    private static readonly ClusterSnapshot Stopped = Snapshots.Of(1) with
    {
        Roster = [new("h2", "10.0.0.2:4053")],
        Absent = AbsenceTable.Empty.With([new("h2", "10.0.0.2:4053", 0, IsExpected: true)]),
    };

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void Stopped_member_is_listed_and_becomes_a_warning_after_the_reboot_time(int minutes, bool isExpected) =>
        Assert.Equal(isExpected, Assert.Single(Find(Stopped, minutes)).IsExpected);

    [Fact]
    public void Member_that_has_returned_is_not_listed() => Assert.Empty(Find(Stopped with { View = Snapshots.Of(2).View }, 60));

    [Fact]
    public void Node_that_has_left_for_good_is_not_listed() => Assert.Empty(Find(Stopped with { Roster = [] }, 60));

    private static IEnumerable<StatusMessages.ProblemRow> Find(ClusterSnapshot snapshot, int minutes)
    {
        var clock = new ManualClock();
        clock.Advance(TimeSpan.FromMinutes(minutes));
        return StoppedMembers.Find(new(Samples.Settings("h1", []), snapshot, SegmentSnapshot.Empty, clock));
    }
}
