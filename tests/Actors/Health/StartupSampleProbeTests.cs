using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Actors.Tests.Health;

/// <summary>When a large site starts, VIPs are assigned before the first probes run, except for one sample server per backend.</summary>
public sealed class StartupSampleProbeTests : ActorTest
{
    private const int Many = 1001;

    private static readonly NodeTimings LongSampleTimeout = Timings with { DeferredChecksTimeout = TestTimeout * 4 };
    private static readonly NodeConfiguration Settings = Samples.Settings("h1", Samples.Vips(2)) with { Backends = [BackendOf(Many)] };

    [Fact]
    public async Task Only_one_server_is_probed_at_startup_until_every_vip_has_an_owner()
    {
        var health = Start(HealthSupervisor.Props(Settings, Services.Health, LongSampleTimeout));
        Assert.True(Expect<HealthMessages.ServerChecked>() is { Server: "s0", State: HealthState.Up, IsSample: true });

        health.Tell(Snapshots.Of(2).Owning("h2", "v1"));
        await Poll.UntilAsync(() => Probes.CountOf("s0") > 1);
        Assert.Equal(0, Probes.CountOf("s1"));

        health.Tell(Snapshots.Of(2).Owning("h2", "v1").WithExternalMaster("h1", "v2", "10.77.0.9"));
        Assert.False(LastServerResult().IsSample);
    }

    [Fact]
    public void All_servers_are_probed_immediately_if_the_first_probed_server_fails()
    {
        Probes.Set("s0", ProbeCode.L4CON);

        Start(HealthSupervisor.Props(Settings, Services.Health, LongSampleTimeout));

        Assert.Equal(HealthState.Up, LastServerResult().State);
    }

    [Fact]
    public void Deferred_probes_start_after_a_timeout_if_a_vip_has_no_owner()
    {
        Start(HealthSupervisor.Props(Settings, Services.Health, Timings with { DeferredChecksTimeout = TimeSpan.FromMilliseconds(50) }));

        Assert.Equal(HealthState.Up, LastServerResult().State);
    }

    [Fact]
    public void Checks_restarted_after_an_actor_failure_defer_no_probes()
    {
        var backend = BackendOf(2);
        var checks = Start(
            HealthCheckActor.Props(
                backend,
                [.. backend.Servers.Select(server => new HealthCheckActor.CheckedServer(server, default))],
                Services.Health,
                takesSample: true));

        checks.Tell(new ServerCheck.ProbeReport(null!, 0, new CheckReport(HealthState.Up, default)));

        Assert.Equal(HealthState.Up, Expect<HealthMessages.ServerChecked>(result => result.Server == "s1").State);
    }

    [Theory]
    [InlineData(Many - 1, 2, false)]
    [InlineData(Many, 0, false)]
    [InlineData(Many, 2, true)]
    public void Probes_are_not_deferred_if_there_are_few_servers_or_no_vips_or_startup_is_over(int servers, int vips, bool knowsOne)
    {
        var backend = BackendOf(servers);
        if (knowsOne)
            Services.HealthStates.Set(backend.Servers[0], Passed("s0"));

        Start(
            HealthSupervisor.Props(Settings with { Vips = Samples.Vips(vips), Backends = [backend] }, Services.Health, LongSampleTimeout));

        Assert.False(Expect<HealthMessages.ServerChecked>(result => result.Server == "s1").IsSample);
    }

    [Fact]
    public void Unprobed_servers_stay_in_the_pool_while_only_the_sample_server_has_been_probed()
    {
        var actor = Start(BackendActor.Props(BackendOf(30), Settings.Node, Services.Traffic));

        actor.Tell(Passed("s0") with { IsSample = true });
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up);
        Assert.Equal(30, Assert.Single(DataPlane.AllPools).Servers.Length);

        actor.Tell(Passed("s1"));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[1].State == HealthState.Up);
        Assert.Equal(["s0", "s1"], DataPlane.Pools["app"].Servers.Select(server => server.Name));
    }

    [Fact]
    public void Reload_does_not_reduce_the_pool_to_the_only_server_probed_so_far()
    {
        Start(HealthSupervisor.Props(Settings, Services.Health, LongSampleTimeout));
        Expect<HealthMessages.ServerChecked>();

        Start(BackendActor.Props(Settings.Backends[0], Settings.Node, Services.Traffic));

        Assert.Equal(HealthState.Up, Expect<HealthMessages.BackendChanged>().Servers[0].State);
        Assert.Equal(Settings.Backends[0].Servers.Length, Assert.Single(DataPlane.AllPools).Servers.Length);
    }

    private static BackendSettings BackendOf(int servers) => Samples.Backend with
    {
        Check = Samples.Check with { Inter = TimeSpan.FromMilliseconds(500), Timeout = TestTimeout },
        Servers = [.. Enumerable.Range(0, servers).Select(i => new ServerSettings($"s{i}", "10.0.0.5", 80 + i, 100, false))],
    };

    private static HealthMessages.ServerChecked Passed(string server) =>
        new("app", server, HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), default);

    private HealthMessages.ServerChecked LastServerResult() =>
        Expect<HealthMessages.ServerChecked>(result => result.Server == $"s{Many - 1}");
}
