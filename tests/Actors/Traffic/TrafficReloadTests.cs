using System.Net;
using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

public sealed class TrafficReloadTests : VirtualTimeTest
{
    private static readonly BackendSettings Other = Samples.Backend with { Name = "other", Check = null };

    private static readonly BackendSettings Grown =
        Samples.Backend with { Servers = Samples.Backend.Servers.Add(new ServerSettings("s3", "127.0.0.1", 9003, 100, false)) };

    private readonly IActorRef _traffic;
    private NodeConfiguration _settings = Samples.Settings("h1", []) with { Backends = [Samples.Backend, Other] };

    public TrafficReloadTests()
    {
        _traffic = Start(TrafficSupervisor.Props(_settings, Services.Traffic, Timings));
        Expect<TrafficMessages.ListenersReady>();
        Check("s1", HealthState.Up);
        Check("s2", HealthState.Up);
        Received<object>();
    }

    private string ActiveServers => string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name));

    [Fact]
    public void Reload_replaces_only_the_changed_backend_and_sends_one_configuration()
    {
        var unchanged = DataPlane.Pools["app"];

        Reload(Samples.Backend, Other with { Balance = BalanceAlgorithm.First });

        Assert.Equal(2, Expect<TrafficMessages.ListenersReady>().Revision);
        Assert.Equal(2, DataPlane.Applied.Count);
        Assert.Same(unchanged, DataPlane.Pools["app"]);
        Assert.Equal(BalanceAlgorithm.First, DataPlane.Pools["other"].Balance);
    }

    [Fact]
    public void Previous_configuration_follows_the_health_of_its_servers_while_a_reload_awaits_first_checks()
    {
        Reload(Grown);
        Check("s1", HealthState.Down);
        Assert.Equal("s2", ActiveServers);
        Assert.Single(DataPlane.Applied);

        Check("s3", HealthState.Up);

        Assert.Equal("s2 s3", ActiveServers);
        Assert.Equal(["app"], DataPlane.Pools.Keys);
    }

    [Fact]
    public void Reload_gives_up_on_first_checks()
    {
        Reload(Grown);

        Advance(Timings.FirstCheckTimeout);

        Assert.Equal(2, Expect<TrafficMessages.ListenersReady>().Revision);
        Assert.Equal(3, DataPlane.Pools["app"].Members.Length);
    }

    [Fact]
    public void Server_on_a_port_that_the_reload_opens_is_checked_again()
    {
        var inner = Samples.Frontend with { Name = "inner", Binds = [new(IPAddress.Loopback, 9003)], Backend = Other.Name };
        var next = _settings with { Revision = 2, Frontends = [Samples.Frontend, inner], Backends = [Grown, Other] };
        _traffic.Tell(new SettingsChanged(_settings, next));

        Check("s3", HealthState.Down);

        Assert.Equal(new("app", "s3"), Assert.Single(Received<HealthMessages.ServerReturned>()));
    }

    [Fact]
    public void Rejected_configuration_is_a_problem_and_gets_no_traffic_until_a_retry_succeeds()
    {
        DataPlane.Rejection = new ListenException("the disk does not respond", 22);
        Reload(Grown);
        Check("s3", HealthState.Up);
        Assert.EndsWith("the disk does not respond", Assert.Single(Expect<TrafficMessages.ListenersReady>().Failures));
        Assert.Equal(ProblemKind.BackendOutdated, Assert.Single(Services.Problems.Current).Kind);
        Check("s1", HealthState.Down);
        Assert.Equal("s2", ActiveServers);

        DataPlane.Rejection = null;

        Until(() => ActiveServers == "s2 s3");
        Assert.Empty(Services.Problems.Current);
    }

    [Fact]
    public void Drained_frontend_stays_closed()
    {
        _traffic.Tell(OverrideTable.Empty.With([new TrafficOverride("", "www", "drain", TrafficOverride.AsConfigured, 1, "h1")]));

        Reload(Samples.Backend);

        Expect<TrafficMessages.ListenersReady>();
        Assert.Empty(DataPlane.Frontends);
    }

    [Fact]
    public void Stop_completes_a_waiting_reload_without_opening_a_frontend()
    {
        Reload(Grown);

        _traffic.Tell(TrafficMessages.StopAccepting.Instance);

        Assert.Single(Received<TrafficMessages.ListenersReady>());
        Assert.Empty(DataPlane.Applied.Last().Listening());
    }

    [Fact]
    public void New_port_waits_for_a_lookup_but_not_for_checks()
    {
        var awaited = new AwaitedBackends();
        var started = new HealthMessages.BackendChanged("app", false, []) { IsDiscoveryPending = true };
        awaited.Add("app", BackendProgress.Resolved);

        awaited.OnReport(started with { IsResolving = true });
        Assert.False(awaited.IsEmpty);
        awaited.OnReport(started);
        Assert.True(awaited.IsEmpty);
    }

    private void Reload(params BackendSettings[] backends) =>
        _traffic.Tell(new SettingsChanged(_settings, _settings = _settings with { Revision = 2, Backends = [.. backends] }));

    private void Check(string server, HealthState state)
    {
        var probe = new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero);
        var result = new HealthMessages.ServerChecked("app", server, state, probe, DateTimeOffset.UnixEpoch);
        Services.HealthStates.Set(Grown.Servers.Single(each => each.Name == server), result);
        _traffic.Tell(result);
    }
}
