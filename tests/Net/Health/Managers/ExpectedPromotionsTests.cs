using HaActors.Net.Health;
using HaActors.Net.Health.Managers;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Health.Managers;

public sealed class ExpectedPromotionsTests
{
    private readonly ManualClock _clock = new();
    private readonly ExpectedPromotions _promotions;

    public ExpectedPromotionsTests()
    {
        _promotions = new ExpectedPromotions(_clock);
        Observe("db1", ProbeCode.L7OK, ManagerOpinion.Confirmed);
    }

    [Theory]
    [InlineData("db1", ProbeCode.L7OK, 119, true)]
    [InlineData("db1", ProbeCode.L7OK, 121, false)]
    [InlineData("db1", ProbeCode.L4CON, 1, false)]
    [InlineData("db3", ProbeCode.L7OK, 1, false)]
    public void Only_a_primary_that_outlives_its_Patroni_speeds_up_the_replicas_probes(string silent, ProbeCode code, int age, bool isFast)
    {
        _clock.Advance(TimeSpan.FromSeconds(age));
        Observe(silent, code, ManagerOpinion.Unavailable);

        Assert.Equal(isFast, Observe("db2", ProbeCode.L7ROLE, ManagerOpinion.None).IsChangeExpected);
        Assert.False(Observe("db4", ProbeCode.L4CON, ManagerOpinion.Unavailable).IsChangeExpected);
    }

    [Theory]
    [InlineData("db1")]
    [InlineData("db3")]
    public void Confirmed_primary_ends_the_wait(string primary)
    {
        Observe("db1", ProbeCode.L7OK, ManagerOpinion.Unavailable);
        Observe(primary, ProbeCode.L7OK, ManagerOpinion.Confirmed);

        Assert.False(Observe("db2", ProbeCode.L7ROLE, ManagerOpinion.None).IsChangeExpected);
    }

    private ProbeResult Observe(string server, ProbeCode code, ManagerOpinion opinion) =>
        _promotions.Observe("db", server, new ProbeResult(code, "", default) { Manager = opinion });
}
