using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class FailingPathTests
{
    [Theory]
    [InlineData("timeout = 5s", "/", false)]
    [InlineData("rate-limit = \"100/10s\"", "/", false)]
    [InlineData("to = \"10.0.0.21:80\"", "/", false)]
    [InlineData("to = \"10.0.0.22:80\"", "/", true)]
    [InlineData("timeout = 5s", "/logo.png", true)]
    public Task Failing_path_is_an_outage_unless_its_servers_serve_other_pages(string key, string other, bool isOutage) => Task.Run(() =>
    {
        var node = Run(key, other, status: 500);

        Assert.Equal(isOutage, node.Messages.Exists(message => message.Label == "CRITICAL"));
        Assert.Equal(isOutage, node.ListIncidents("shop.test").Exists(row => row.Kind == "outage"));
    });

    [Theory]
    [InlineData(500)]
    [InlineData(VirtualApplication.Hangs)]
    public Task Path_that_loses_every_visitor_warns_while_other_pages_work(int status) => Task.Run(() =>
        Assert.Equal("WARNING", Assert.Single(Run("timeout = 90s", "/", status).Messages).Label));

    private static StatusPipeline Run(string key, string other, int status)
    {
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.sites."shop.test" { to = "10.0.0.21:80", https = off, paths."/weather" { {{key}} } }
            """).Services;
        var node = new StatusPipeline(["shop.test"], 1, new VirtualApplication(clock), clock) { Settings = settings };
        var parts = settings.Sites[0].Backends.Select(name => (Name: name, Visits: new VisitCounter(clock))).ToList();
        var server = new HealthMessages.BackendServer("10_0_0_21_80", VirtualNode.First, 100, HealthState.Up, default, default);

        for (var second = 0; second < 90; second++, clock.AdvanceSeconds(1))
        {
            parts[0].Visits.Count("/weather", second < 10 ? 200 : status, 0);
            parts[1].Visits.Count(other, 200, 0);
            node.Add(new([], [.. parts.Select(part => new BackendCounters(part.Name, 0) { Exchanges = part.Visits.Read(0) })]), [server]);
        }

        return node;
    }
}
