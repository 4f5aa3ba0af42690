using HaActors.Sim.Rollouts;

namespace HaActors.Sim.Tests;

[Trait("Tier", "Full")]
public sealed class RolloutSeedTests
{
    [Fact]
    public void Hundred_fixed_seeds_lose_no_acknowledged_change() =>
        Assert.All(Enumerable.Range(0, 100), seed => Assert.Null(RolloutScenario.Execute(seed).Violation));

    [Fact]
    public void Seeds_repeat_exactly() =>
        Assert.All(Enumerable.Range(0, 5), seed => Assert.Equal(RolloutScenario.Execute(seed), RolloutScenario.Execute(seed)));
}
