using HaActors.Actors.Model;

namespace HaActors.Actors.Tests.Model;

public sealed class FailoverGapHistogramTests
{
    [Fact]
    public void Failovers_are_bucketed_by_how_long_the_vip_had_no_owner()
    {
        var gaps = FailoverGapHistogram.None.With(0).With(0.01).With(0.011).With(0.7).With(11);
        Assert.Equal<long>([2, 1, 0, 0, 0, 0, 1, 0, 0, 1], gaps.Counts);
        Assert.Equal(11.721, gaps.Seconds, 6);
    }
}
