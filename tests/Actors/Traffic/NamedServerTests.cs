using System.Net;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

/// <summary>A backend whose server has a name instead of an address.</summary>
public sealed class NamedServerTests : VirtualTimeTest
{
    private static readonly ServerSettings Web = new("s1", "web.example", 80, 100, false);

    private static readonly ServerPool Former =
        new("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", new IPEndPoint(IPAddress.Loopback, 80), 100)]);

    [Fact]
    public void Server_address_is_updated_when_its_host_name_resolves_to_a_new_address()
    {
        Start(Backend(check: null));
        Assert.True(Expect<HealthMessages.BackendChanged>().IsResolving);

        Names.Set("web.example", "10.77.0.12");
        Assert.False(Expect<HealthMessages.BackendChanged>().IsResolving);
        InUse("10.77.0.12");
        Names.Set("web.example", "10.77.0.13");
        InUse("10.77.0.13");
    }

    [Fact]
    public void Last_address_stays_in_use_while_the_name_does_not_resolve()
    {
        Names.Set("web.example", "10.77.0.12");
        Start(Backend(check: null));
        Expect<HealthMessages.BackendChanged>();

        Names.Set("web.example", "10.77.0.12", "no name server");

        Assert.False(Expect<HealthMessages.BackendChanged>().Failed);
        InUse("10.77.0.12");
    }

    [Fact]
    public void Server_keeps_its_resolved_address_across_a_reload()
    {
        DataPlane.Pools["app"] = Former;
        Names.Set("web.example", "10.77.0.12", "no name server");
        Services.HealthStates.Set(Web, CheckResult(HealthState.Up));

        Start(Backend(Samples.Check));

        Assert.False(Expect<HealthMessages.BackendChanged>().Failed);
        Assert.All(DataPlane.AllPools, pool => Assert.Equal("10.77.0.12:80", Assert.Single(pool.Servers).Endpoint.ToString()));
    }

    [Fact]
    public void Previous_pool_stays_active_until_the_server_name_has_been_looked_up()
    {
        var former = Former with { Revision = 1, Members = [Web] };
        DataPlane.Apply(new([], [KeyValuePair.Create("app", former)], ClientLists.None));
        Services.HealthStates.Set(Web, CheckResult(HealthState.Up));
        Start(Backend(Samples.Check));

        var first = Expect<HealthMessages.BackendChanged>();
        Assert.Equal((false, HealthState.Starting), (first.Failed, first.Servers[0].State));
        Assert.Equal(former, DataPlane.Pools["app"]);

        Names.Set("web.example", null, "web.example does not resolve: no such name");
        var last = Expect<HealthMessages.BackendChanged>();
        Assert.Equal((true, HealthState.Down), (last.Failed, last.Servers[0].State));
        Assert.Equal("web.example does not resolve: no such name", last.Servers[0].Last.Detail);
        Assert.Empty(DataPlane.Pools["app"].Servers);
    }

    [Fact]
    public void Resolving_one_name_does_not_affect_a_server_that_is_still_resolving()
    {
        var backend = Start(Backend(Samples.Check, Web, new ServerSettings("s2", "slow.example", 80, 100, false)));
        backend.Tell(CheckResult(HealthState.Up));      // a restarted actor would not know it
        Names.Set("web.example", "10.77.0.12");

        HealthMessages.BackendChanged changed;
        do
            changed = Expect<HealthMessages.BackendChanged>();
        while (changed.Servers[0].State != HealthState.Up);
        Assert.Equal(HealthState.Starting, changed.Servers[1].State);
    }

    private Props Backend(CheckSettings? check, params ServerSettings[] servers) =>
        BackendActor.Props(
            Samples.Backend with { Check = check, Servers = servers.Length == 0 ? [Web] : [.. servers] },
            Samples.Settings("h1", []).Node,
            Services.Traffic);

    private void InUse(string address) => Until(() =>
        DataPlane.Pools.TryGetValue("app", out var pool) && pool.Servers is [var server] && server.Endpoint.Address.ToString() == address);

    private static HealthMessages.ServerChecked CheckResult(HealthState state) =>
        new("app", "s1", state, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), DateTimeOffset.UnixEpoch);
}
