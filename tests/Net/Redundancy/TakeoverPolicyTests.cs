using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Redundancy.Runtime;

namespace HaActors.Net.Tests.Redundancy;

public sealed class TakeoverPolicyTests
{
    private static readonly VipSettings Plain = LoopUnderTest.Vip() with { DrainTimeout = TimeSpan.FromMinutes(5) };
    private static readonly TakeoverEvidence Proven = new(RelayEvidence.Proven);

    [Theory]
    [InlineData(RelayEvidence.Proven, false, false, TakeoverReason.Harmless)]
    [InlineData(RelayEvidence.Proven, false, true, TakeoverReason.FalseTakeover)]
    [InlineData(RelayEvidence.Untested, false, false, TakeoverReason.RelayUntested)]
    [InlineData(RelayEvidence.Untested, true, false, TakeoverReason.NoHeartbeats)]
    [InlineData(RelayEvidence.Blocked, true, true, TakeoverReason.RelayBlocked)]
    public void Evidence_decides_unless_the_key_is_set(RelayEvidence relay, bool isUnheard, bool wasFalse, TakeoverReason reason)
    {
        var evidence = new TakeoverEvidence(relay, isUnheard, wasFalse);

        Assert.Equal(reason, TakeoverPolicy.Decide(Plain, evidence));
        Assert.Equal(reason == TakeoverReason.Harmless, reason.IsEarly());
        Assert.Equal(!isUnheard, TakeoverPolicy.Decide(Plain with { FastTakeover = FastTakeover.On }, evidence).IsEarly());
        Assert.False(TakeoverPolicy.Decide(Plain with { FastTakeover = FastTakeover.Off }, evidence).IsEarly());
    }

    [Fact]
    public void Only_programs_that_a_takeover_runs_make_it_wait()
    {
        var none = VipNotifySettings.None;
        VipNotifySettings[] programs = [none with { Master = ["x"] }, none with { Backup = ["x"] }, none with { Any = ["x"] }];

        Assert.All(programs, each => Assert.Equal(TakeoverReason.Program, TakeoverPolicy.Decide(Plain with { Notify = each }, Proven)));
        Assert.True(TakeoverPolicy.Decide(Plain with { Notify = none with { Fault = ["x"], Stop = ["x"] } }, Proven).IsEarly());
    }
}
