using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Health;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using static HaActors.Host.Tests.Admin.Situations.VirtualNode;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class RouteStatusTests
{
    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly VirtualApplication _application;
    private readonly StatusPipeline _node;

    public RouteStatusTests()
    {
        _application = new VirtualApplication(_clock);
        _node = new StatusPipeline([Site], 1, _application, _clock);
        _node.Settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.sites."{{Site}}" { to = "{{First}}", https = off, monitor = "/check", routes.beta.to = "{{Second}}" }
            """).Services;
    }

    [Fact]
    public Task Failing_monitor_of_a_route_is_an_outage_of_that_route_alone() => Task.Run(() =>
    {
        _application.BrokenServer = Second;
        Run(60);

        Assert.Contains("(shop.test@beta unavailable): status 500 for the monitor /check on h1", Assert.Single(_node.Messages).Title);
        Assert.Equal(("degraded", "passed: status 200", "beta=down"), ReadRow());

        _application.BrokenServer = null;
        Run(60);

        Assert.Equal(StatusLevel.Good, _node.Status.Findings[0].Level);
        Assert.Equal(("up", "passed: status 200", "beta=up"), ReadRow());
    });

    [Fact]
    public void Title_selects_the_servers_of_a_route_and_the_site_includes_them()
    {
        var map = ServiceMap.Of(_node.Settings);

        Assert.Equal([Second], map.SelectServers("shop.test@beta", "").Select(each => each.Server.Address));
        Assert.Equal([First, Second], map.SelectServers(Site, "").Select(each => each.Server.Address).Order());
    }

    private (string State, string Monitor, string Routes) ReadRow()
    {
        var row = SiteTable.Build(_node.Settings.Sites, _node.Status.Observations.Service, [], new([])).Single();
        return (row.State, row.MonitorResult, row.Routes);
    }

    private void Run(int seconds)
    {
        var backends = _node.Settings.Backends.Where(backend => backend.NeedsServers).ToList();
        var servers = backends.SelectMany(backend => backend.Servers)
            .Select(server => new HealthMessages.BackendServer(server.Name, server.Address, 100, HealthState.Up, default, default))
            .ToList();
        for (var second = 0; second < seconds; second++)
        {
            _clock.AdvanceSeconds(1);
            _application.Receive([]);
            _node.Add(new([], [.. backends.Select(backend => new BackendCounters(backend.Name, 0))]), servers);
        }
    }
}
