using HaActors.Net.Forwarding.Diagnosis;

namespace HaActors.Net.Tests.Forwarding.Diagnosis;

public sealed class PathHealthTests
{
    private readonly PathHealth _health = new();

    [Fact]
    public void Warning_about_lost_connections_appears_after_a_minute_without_a_success_and_later_expires()
    {
        Assert.Null(Update(0, translated: 1, passed: 1));
        Assert.Null(Update(30, translated: 50, passed: 1));
        Assert.NotNull(Update(61, translated: 50, passed: 1));
        Assert.Null(Update(331, translated: 50, passed: 1));
    }

    [Fact]
    public void Diagnosed_problem_is_reported_until_most_later_connections_succeed()
    {
        Assert.Null(Update(0, translated: 1000, passed: 1000));
        Assert.Equal("cause", Update(1, translated: 1000, passed: 1000, "cause"));
        Assert.Equal("cause", Update(2, translated: 1010, passed: 1005, "cause"));
        Assert.Null(Update(3, translated: 1100, passed: 1095, "cause"));
    }

    [Fact]
    public void Problem_clears_without_new_traffic_once_its_cause_is_fixed()
    {
        Assert.Equal("cause", Update(0, translated: 10, passed: 0, "cause"));
        Assert.Null(Update(1, translated: 10, passed: 0));
    }

    private string? Update(int seconds, long translated, long passed, string? finding = null) =>
        _health.Update(new PathTotals(0, translated, translated, passed), finding, TimeSpan.FromSeconds(seconds));
}
