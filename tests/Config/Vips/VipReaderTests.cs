using HaActors.Net.Model.Vips;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Vips;

/// <summary>Keys of VIPs and of their placement.</summary>
public sealed class VipReaderTests
{
    [Fact]
    public void Vip_inherits_and_overrides_vip_defaults()
    {
        var vips = TestConfig.ReadValid(TestConfig.Node + """
            ha.vip-defaults { preempt-delay = 3s, weight = 5 }
            ha.vips { a { id = 1, addresses = ["10.77.0.101/24"] }, b { id = 2, addresses = ["10.77.0.102/24"], weight = 6 } }
            """).Services.Vips;
        Assert.Equal([(5, 3), (6, 3)], vips.Select(v => (v.Weight, v.PreemptDelay.Seconds)));
    }

    [Fact]
    public void Placement_constraints_can_be_set_in_vip_defaults()
    {
        var vips = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + """
            ha.vip-defaults { requires = [app], home = h2, apart = dns, together = gateway }
            ha.vips {
              a { id = 1, addresses = ["10.77.0.101/24"], together = "" }
              b { id = 2, addresses = ["10.77.0.102/24"], requires = [], home = "", apart = "" }
            }
            """).Services.Vips;
        Assert.Equal(("app", "h2", "dns", null), (vips[0].Requires.Single(), vips[0].Home, vips[0].Apart, vips[0].Together));
        Assert.Equal((0, null, null, "gateway"), (vips[1].Requires.Length, vips[1].Home, vips[1].Apart, vips[1].Together));
    }

    [Fact]
    public void Vip_notify_programs_are_read()
    {
        var notify = TestConfig.ReadValid(TestConfig.Node + """
            ha.vip-defaults { notify = ["/all", "a b"], notify-stop = "/stop", notify-timeout = 3s }
            ha.vips.a { id = 1, addresses = ["10.77.0.101/24"], notify-master = "/master", notify-backup = "/backup", notify-fault = "/fault" }
            """).Services.Vips[0].Notify;

        Assert.Equal(
            ["/master", "/backup", "/fault", "/stop"],
            new[] { notify.Master, notify.Backup, notify.Fault, notify.Stop }.Select(program => program.Single()));
        Assert.Equal(["/all", "a b"], notify.Any.ToArray());
        Assert.Equal(TimeSpan.FromSeconds(3), notify.Timeout);
    }

    [Fact]
    public void Placement_settings_are_parsed_and_have_defaults()
    {
        Assert.Equal(new PlacementSettings(), TestConfig.ReadValid(TestConfig.Node).Services.Placement);
        var placement = TestConfig.ReadValid(TestConfig.Node + """
            ha.placement { hold-down = 0s, max-moves = 1, move-interval = 1h, return-home = true, flap-threshold = 0, flap-half-life = 1d }
            """).Services.Placement;
        Assert.Equal(
            new PlacementSettings
            {
                HoldDown = TimeSpan.Zero,
                MaxMoves = 1,
                MoveInterval = TimeSpan.FromHours(1),
                ReturnHome = true,
                FlapThreshold = 0,
                FlapHalfLife = TimeSpan.FromDays(1),
            },
            placement);
    }

    [Theory]
    [InlineData("hold-down", "61s")]
    [InlineData("max-moves", "0")]
    [InlineData("move-interval", "99ms")]
    [InlineData("flap-threshold", "101")]
    [InlineData("flap-half-life", "999ms")]
    public void Out_of_range_placement_setting_is_rejected(string key, string value) =>
        Assert.Equal(
            ($"ha.placement.{key}", value),
            TestConfig.ReadSingleError(TestConfig.Node + $"ha.placement.{key} = {value}") is var error
                ? (error.Path, error.Value)
                : default);

    [Fact]
    public void Anti_affinity_group_is_parsed()
    {
        var vips = TestConfig.ReadValid(TestConfig.Node + """
            ha.vips { a { id = 1, addresses = ["10.77.0.101/24"], apart = dns }, b { id = 2, addresses = ["10.77.0.102/24"] } }
            """).Services.Vips;
        Assert.Equal(["dns", null], vips.Select(v => v.Apart));
    }

    [Fact]
    public void Vips_of_a_sync_group_share_their_placement_constraints()
    {
        var vips = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + """
            ha.track.up { type = interface, interface = eth1 }
            ha.vips {
              a { id = 1, addresses = ["10.77.0.101/24"], together = gateway, requires = [app], preempt = false }
              b { id = 2, addresses = ["10.77.0.102/24"], together = gateway, track = [up], eligible = [h2], home = h2 }
              c { id = 3, addresses = ["10.77.0.103/24"] }
            }
            """).Services.Vips;
        Assert.All(
            vips[..2],
            vip => Assert.Equal(
                ("app", "up", "h2", "h2", false),
                (vip.Requires.Single(), vip.Track.Single(), vip.Eligible.Single(), vip.Home, vip.Preempt)));
        Assert.Equal((0, 0, null, true), (vips[2].Requires.Length, vips[2].Track.Length, vips[2].Home, vips[2].Preempt));
    }

    [Fact]
    public void Anti_affinity_group_name_must_not_contain_spaces()
    {
        var error = TestConfig.ReadSingleError(
            TestConfig.Node + """ha.vips.a { id = 1, addresses = ["10.77.0.101/24"], apart = "name servers" }""");
        Assert.Equal(("ha.vips.a.apart", "name servers"), (error.Path, error.Value));
    }

    [Fact]
    public void Carp_vip_has_a_password_and_a_default_advbase_of_one_second()
    {
        var vips = TestConfig.ReadValid(TestConfig.Node + """
            ha.vip-defaults { protocol = carp, password = "love" }
            ha.vips {
              a { id = 1, addresses = ["10.77.0.101/24"] }
              b { id = 2, addresses = ["10.77.0.102/24"], advert-interval = 254s }
              c { id = 3, addresses = ["10.77.0.103/24"], protocol = vrrp3, password = "" }
            }
            """).Services.Vips;
        Assert.Equal([RedundancyProtocol.Carp, RedundancyProtocol.Carp, RedundancyProtocol.Vrrp3], vips.Select(v => v.Protocol));
        Assert.Equal([1000, 254_000, 1000], vips.Select(v => v.AdvertInterval.TotalMilliseconds));
        Assert.Equal(["love", "love", null], vips.Select(v => v.Password?.Text));
        Assert.DoesNotContain("love", vips[0].ToString());
    }

    [Fact]
    public void Vrrp2_vip_defaults_to_one_second_and_needs_no_password()
    {
        var vip = Assert.Single(TestConfig.ReadValid(
            TestConfig.Node + "ha.vips.a { id = 1, addresses = [\"10.77.0.101/24\"], protocol = vrrp2 }").Services.Vips);
        Assert.Equal((RedundancyProtocol.Vrrp2, TimeSpan.FromSeconds(1), null), (vip.Protocol, vip.AdvertInterval, vip.Password));
    }

    [Theory]
    [InlineData("vrrp3", "auto", 50)]
    [InlineData("vrrp3", "50ms", 0)]
    [InlineData("vrrp2", "auto", 0)]
    public void Election_interval_is_set_only_for_vrrp3_with_advert_interval_auto(string protocol, string interval, int milliseconds) =>
        Assert.Equal(milliseconds, TestConfig.ReadValid(
            $"{TestConfig.Node}ha.vips.a {{ id = 1, addresses = [\"10.77.0.101/24\"], protocol = {protocol}, "
            + $"advert-interval = {interval} }}")
            .Services.Vips.Single().ElectionInterval.TotalMilliseconds);

    [Theory]
    [InlineData(32, 50)]
    [InlineData(33, 100)]
    [InlineData(250, 400)]
    public void Election_interval_grows_with_the_number_of_vips(int count, int milliseconds)
    {
        var vips = TestConfig.ReadValid(
            TestConfig.Node + """ha.vips.chosen { id = 255, addresses = ["10.77.0.254/24"], advert-interval = 20ms }""" + "\n"
                + string.Concat(
                    Enumerable.Range(1, count)
                        .Select(i => $"ha.vips.v{i} {{ id = {i}, addresses = [\"192.0.2.{i}/32\"] }}\n"))).Services.Vips;
        Assert.Equal([0, milliseconds], vips.Select(vip => (int)vip.ElectionInterval.TotalMilliseconds).Distinct());
    }

    [Theory]
    [InlineData("carp", "50ms", "1s-254s with protocol carp")]
    [InlineData("carp", "255s", "1s-254s with protocol carp")]
    [InlineData("carp", "1500ms", "multiple of 1s: carp adverts encode the interval in seconds")]
    [InlineData("vrrp2", "50ms", "1s-255s with protocol vrrp2")]
    [InlineData("vrrp2", "256s", "1s-255s with protocol vrrp2")]
    [InlineData("vrrp2", "1500ms", "multiple of 1s: vrrp2 adverts encode the interval in seconds")]
    public void Rejects_intervals_that_the_protocol_cannot_encode(string protocol, string interval, string rule)
    {
        var error = TestConfig.ReadSingleError(
            $"{TestConfig.Node}ha.vips.a {{ id = 1, addresses = [\"10.77.0.101/24\"], protocol = {protocol}, password = x, "
            + $"advert-interval = {interval} }}");
        Assert.Equal("ha.vips.a.advert-interval", error.Path);
        Assert.Contains(rule, error.Rule);
    }

    [Fact]
    public void Password_is_not_shown_in_an_error() =>
        Assert.Equal(
            "(hidden)", TestConfig.ReadSingleError(TestConfig.Node + "ha.vip-defaults.password = \"a much too long password\"").Value);
}
