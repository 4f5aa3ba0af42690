using HaActors.Net.Redundancy;
using HaActors.Net.Wire;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>
/// Runs our engine (a) and ucarp (b) as the two hosts of one vhid, in both roles. Priority 254 is advskew 0, priority 100 is 154.
/// </summary>
public sealed class UcarpTests
{
    [Fact]
    public void Ucarp_with_higher_advskew_yields_the_vip_and_takes_over_when_the_engine_releases_it()
    {
        using var hosts = Hosts();
        using var ucarp = Ucarp.On("b", "10.77.0.12", 100);
        Await(() => Holders("b") == "b", () => "ucarp is Master");
        using var a = On("a").Open(200, CarpSettings());
        a.AwaitState(VipState.Master);
        Assert.Equal("preempted", a.Transitions.Last().Cause);
        Await(() => Holders("a", "b") == "a", () => "we hold the address alone");
        Assert.Empty(a.DropReasons);
        a.Engine.Close("web", "test");
        Await(() => Holders("a", "b") == "b", () => "ucarp holds the address alone");
    }

    [Fact]
    public void Engine_yields_to_ucarp_with_lower_advskew_and_takes_over_when_ucarp_is_killed()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(100, CarpSettings());
        a.AwaitState(VipState.Master);
        using var ucarp = Ucarp.On("b", "10.77.0.12", 0);
        a.AwaitState(VipState.Backup);
        Assert.Equal(("higher priority heard", "10.77.0.12"), (a.Transitions.Last().Cause, $"{a.Transitions.Last().Owner}"));
        Await(() => Holders("a", "b") == "b", () => "ucarp holds the address alone");
        ucarp.Kill();
        a.AwaitState(VipState.Master);
        Assert.Equal("masterNoResponse", a.Transitions.Last().Cause);
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Changed_priority_moves_the_address_to_ucarp_and_back()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(254, CarpSettings());
        a.AwaitState(VipState.Master);
        using var ucarp = Ucarp.On("b", "10.77.0.12", 100);
        a.Engine.SetPriority("web", 50, "plan");
        Await(() => Holders("a", "b") == "b", () => "ucarp holds the address alone");
        a.Engine.SetPriority("web", 254, "plan");
        Await(() => Holders("a", "b") == "a", () => "we hold the address alone");
        Assert.Empty(a.DropReasons);
    }

    [Fact]
    public void Ucarp_stays_backup_when_another_backup_probes_whether_the_master_is_alive()
    {
        Require();
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("c", "10.77.0.13/24"));
        using var a = On("a").Open(254, CarpSettings());
        a.AwaitState(VipState.Master);
        using var ucarp = Ucarp.On("b", "10.77.0.12", 100);
        using var c = On("c").Open(200, CarpSettings());
        Await(() => c.Engine.Counters.AdvertsReceived > 3 && ucarp.Log.Contains("BACKUP", StringComparison.Ordinal), () => "both follow");

        c.Engine.SuspectOwner("web");
        Await(() => c.Engine.Counters.AdvertsReceived > 6, () => "the owner goes on");
        Assert.DoesNotContain("to state: MASTER", ucarp.Log[ucarp.Log.IndexOf("BACKUP", StringComparison.Ordinal)..]);
        Assert.Equal(VipState.Master, a.State);
    }

    [Fact]
    public void Adverts_from_ucarp_with_another_password_are_counted_and_ignored()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(100, CarpSettings());
        a.AwaitState(VipState.Master);
        using var ucarp = Ucarp.On("b", "10.77.0.12", 0, "live");
        Await(() => a.Engine.Counters.DroppedByReason.GetValueOrDefault("BadAuthentication") > 1, () => "its adverts refused");
        Assert.Equal((VipState.Master, 0L), (a.State, a.Engine.Counters.AdvertsReceived));
    }

    [Fact]
    public void Captured_frame_of_ucarp_equals_ours_field_by_field()
    {
        using var hosts = Hosts();
        var key = new CarpKey("love", 51, [0x0a4d0065]);
        Assert.All(Capture.AdvertsOnHostA(() => Ucarp.On("b", "10.77.0.12", 7)), frame =>
        {
            Assert.Equal(DropReason.None, AdvertPacket.TryRead(frame, out var packet));
            Assert.Equal(DropReason.None, CarpAdvert.TryRead(packet, out var advert));
            Assert.Equal((51, 1, 7, 0, 0x0a4d000cu), (advert.Vhid, advert.AdvBase, advert.AdvSkew, advert.Demotion, advert.Source.V4));
            Assert.True(key.Accepts(advert));
            var own = new byte[CarpAdvert.FrameSize];
            CarpAdvert.Write(own, AdvertPath.ToGroup(default, advert.Source), 51, 1, 7, advert.Counter, key);
            Assert.Equal(frame[34..], own[34..]);
        });
    }

    private static IDisposable Hosts()
    {
        Require();
        return LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
    }

    private static void Require()
    {
        LabFixture.Require();
        Ucarp.Require();
    }
}
