using HaActors.Actors.Monitoring;

namespace HaActors.Actors.Tests.Monitoring;

public sealed class SkippedReleaseTests
{
    [Theory]
    [InlineData("0.3.0", true)]
    [InlineData("0.12.0", true)]
    [InlineData("0.13.0", false)]
    [InlineData("0.14.0", false)]
    [InlineData("1.2.0", false)]
    public void Only_a_member_before_release_0_13_is_reported(string? release, bool isReported)
    {
        var snapshot = Snapshots.Of(3).Reporting("h2", report => report with { Release = release });

        Assert.Equal(isReported ? ["h2"] : [], SkippedRelease.Find(snapshot).SelectMany(row => row.Nodes));
    }
}
