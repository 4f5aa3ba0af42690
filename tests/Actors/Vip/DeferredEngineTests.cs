using HaActors.Net.Deferred;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip;

public sealed class DeferredEngineTests
{
    [Fact]
    public void Engine_starts_at_the_first_vip_with_the_earlier_calls_and_the_remaining_subscribers()
    {
        var real = new FakeLan().Join("h1");
        using var engine = new DeferredRedundancyEngine(() => real);
        List<VipTransition> steps = [];
        engine.Subscribe(steps.Add);
        engine.Subscribe(steps.Add).Dispose();
        engine.ExpectNodes(2);
        Assert.Null(engine.Started);

        engine.Open(Samples.Vip("v1"), 100);

        Assert.Equal((VipState.Master, 2), (Assert.Single(steps).To, real.Others));
    }
}
