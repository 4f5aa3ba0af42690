using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Reloads;

public sealed class SitePoolTests
{
    private static readonly BackendSettings Site = Samples.Backend with { Http = new() { Route = new(RouteTarget.Servers) } };

    [Fact]
    public async Task Sites_with_the_same_address_and_check_follow_one_probe()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var other = Site with { Name = "other", Servers = [.. Site.Servers.Select(server => server with { Name = $"o-{server.Name}" })] };
        await node.AskAsync<GuardianMessages.Reconfigured>(
            new GuardianMessages.Reconfigure(Samples.Settings("h1", cluster.Vips) with { Revision = 2, Backends = [Site, other] }));

        node.Probes.Set("s1", ProbeCode.L4CON);

        await Poll.UntilAsync(
            () => node.DataPlane.Pools.GetValueOrDefault("other")?.Servers is [{ Name: "o-s2" }], "the other site drops the server");
        Assert.Equal(0, node.Probes.CountOf("o-s1") + node.Probes.CountOf("o-s2"));
    }

    [Fact]
    public async Task Reload_that_gives_up_on_first_checks_still_replaces_the_rules_of_a_backend()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await node.AskAsync<GuardianMessages.StartResult>(GuardianMessages.GetStartResult.Instance);
        var moved = Site with
        {
            Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) },
            Servers = [new ServerSettings("new", "127.0.0.1", 9001, 100, false)],
        };

        await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(Samples.Settings("h1", cluster.Vips) with
        {
            Revision = 2,
            Frontends = [Samples.Frontend with { Http = new() }],
            Backends = [moved],
        }));

        Assert.NotNull(node.DataPlane.Pools["app"].Http.Route);
    }
}
