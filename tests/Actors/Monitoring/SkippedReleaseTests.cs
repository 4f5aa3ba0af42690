using HaActors.Actors.Monitoring;

namespace HaActors.Actors.Tests.Monitoring;

public sealed class SkippedReleaseTests
{
    [Fact]
    public void Member_of_release_0_2_is_reported_and_one_of_the_previous_release_is_not()
    {
        var snapshot = Snapshots.Of(3)
            .Reporting("h2", report => report with { Leader = "h1", Release = null })
            .Reporting("h3", report => report with { Leader = "h1", Release = "0.3.0" });

        Assert.StartsWith("h2 runs release 0.2", Assert.Single(SkippedRelease.Find(snapshot)).Text);
    }
}
