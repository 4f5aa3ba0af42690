using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Ownership;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Ownership;

/// <summary>When a node leaves a VIP with its current owner for now, although the plan assigns the VIP to the node.</summary>
public sealed class TakeoverReadinessTests
{
    private static readonly VipSettings Vip = Samples.Vip("v1") with { Requires = ["app"] };

    [Theory]
    [InlineData("up", "up", null)]
    [InlineData("going-down", "up", "app")]
    [InlineData("down", "up", "app")]
    [InlineData("starting", "up", "app")]
    [InlineData("down", "going-down", null)]
    [InlineData("down", "down", null)]
    public void Takeover_waits_while_only_the_current_owner_has_a_healthy_backend_server(
        string here, string atOwner, string? missingBackend) =>
        Assert.Equal(missingBackend, MissingBackendOf(SnapshotWith(here, atOwner)));

    [Fact]
    public void Takeover_does_not_wait_for_a_healthy_server_if_the_owner_is_drained() =>
        Assert.Null(MissingBackendOf(SnapshotWith("down", "up").Reporting("h2", report => report with { Drained = true })));

    [Fact]
    public void Takeover_does_not_wait_for_a_healthy_server_if_the_vip_has_no_owner() =>
        Assert.Null(MissingBackendOf(SnapshotWith("down", "up").Owning("h2")));

    [Fact]
    public void Takeover_waits_if_the_check_results_of_the_owner_have_not_arrived()
    {
        var snapshot = Snapshots.Of(2).Owning("h2", "v1").With(HealthReportOf("h1", "down"));

        Assert.Equal("app", MissingBackendOf(snapshot));
    }

    [Theory]
    [InlineData(false, false, "app")]
    [InlineData(true, false, null)]
    [InlineData(false, true, null)]
    public void Move_that_would_interrupt_a_frontend_waits_unless_an_operator_asked_for_it(
        bool failsAtOwner, bool isPinned, string? missingBackend)
    {
        var vip = Vip with { Requires = [] };
        var frontend = new FrontendSettings("www", [new IPEndPoint(IPAddress.Any, 80)], "app", 1, new(default, default, default));
        var snapshot = Snapshots.Of(2).Owning("h2", "v1")
            .Reporting("h1", report => report with { EmptyBackends = ["app"] })
            .Reporting("h2", report => report with { EmptyBackends = failsAtOwner ? ["app"] : [] });
        var plan = snapshot.Plan with { Epoch = 1, Pins = isPinned ? snapshot.Pins.Add("v1", "h1") : snapshot.Pins };
        var settings = Samples.Settings("h1", [vip]) with { Frontends = [frontend] };

        Assert.Equal(missingBackend, TakeoverReadiness.FindUnreadyBackend(vip, settings, snapshot with { Plan = plan }));
    }

    private static string? MissingBackendOf(ClusterSnapshot snapshot) =>
        TakeoverReadiness.FindUnreadyBackend(Vip, Samples.Settings("h1", [Vip]), snapshot);

    /// <summary>h2 owns the VIP.</summary>
    private static ClusterSnapshot SnapshotWith(string here, string atOwner) =>
        Snapshots.Of(2).Owning("h2", "v1").With(HealthReportOf("h1", here)).With(HealthReportOf("h2", atOwner));

    private static ClusterMessages.HealthReport HealthReportOf(string node, string state) =>
        new(
            node,
            1,
            1,
            "app",
            [new ClusterMessages.ServerHealth("s1", "down", "", "", 0, 0), new ClusterMessages.ServerHealth("s2", state, "", "", 0, 0)]);
}
