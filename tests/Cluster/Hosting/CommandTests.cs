using HaActors.Host.Commands;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>The commands for which the console runs the barrier.</summary>
public sealed class CommandTests
{
    [Fact]
    public async Task Peer_with_a_session_or_a_silent_worker_does_not_count_as_done()
    {
        await using var cluster = new HostedCluster(2);
        await cluster.StartAsync();
        var (console, peer) = (cluster.Nodes[0].Console, cluster.Nodes[1].DataPlane);
        await Poll.UntilAsync(() => cluster.Nodes[0].Log.Contains("h2 has joined", StringComparison.Ordinal));

        peer.Servers = [new ServerCounters("app", "s1", 1, 1, 0, 0, 0)];
        Assert.Contains("still has sessions", await DrainAsync());
        peer.Servers = [];
        Assert.Contains("has no sessions", await DrainAsync());

        peer.Silence = Task.CompletedTask;
        Assert.Contains("may still have sessions on unreachable h2", await DrainAsync());
        Assert.Equal("h2", Assert.Single((await console.AddBanAsync("192.0.2.1", "1h", "")).Unreached));

        async Task<string> DrainAsync() =>
            (await new ServerConsole(console).DrainAsync(new("127.0.0.1:8081", true), "yes", "1ms", _ => { }, default)).Text;
    }
}
