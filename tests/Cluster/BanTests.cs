using System.Net;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Tests bans across network partitions.</summary>
public sealed class BanTests
{
    private const string Kept = "192.0.2.1", Lifted = "192.0.2.2", Shortened = "192.0.2.3", BannedOnMajority = "192.0.2.4",
        BannedOnMinority = "192.0.2.5";

    [Fact]
    public async Task Partition_neither_lifts_nor_extends_a_ban()
    {
        await using var cluster = new TestCluster { CanPartition = true };
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();
        foreach (var client in new[] { Kept, Lifted, Shortened })
            await BanAsync(cluster["h1"], client, TimeSpan.FromHours(1));
        await Poll.UntilAsync(
            () => cluster.RunningNodes.All(node => IsBanned(node, Kept) && IsBanned(node, Lifted) && IsBanned(node, Shortened)),
            "three bans everywhere");
        var expiries = await BansAsync(cluster["h1"]);

        await cluster.PartitionAsync("h3", async () =>
        {
            await BanAsync(cluster["h1"], BannedOnMajority, TimeSpan.FromHours(2));
            await BanAsync(cluster["h3"], BannedOnMinority, TimeSpan.FromHours(3));
            await BanAsync(cluster["h1"], Shortened, TimeSpan.FromSeconds(1));
            Assert.True((await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new ClientMessages.RemoveBan(Network(Lifted)))).Accepted);
            await Poll.UntilAsync(
                () => !IsBanned(cluster["h1"], Shortened) && !IsBanned(cluster["h1"], Lifted) && IsBanned(cluster["h2"], BannedOnMajority),
                "what h1 and h2 agree on");
            Assert.True(
                IsBanned(cluster["h3"], Shortened)
                    && IsBanned(cluster["h3"], Lifted)
                    && !IsBanned(cluster["h3"], BannedOnMajority)
                    && !IsBanned(cluster["h1"], BannedOnMinority));
        });
        await SameEverywhereAsync(cluster);

        cluster.Start("h4");
        await SameEverywhereAsync(cluster);
        Assert.Equal(expiries[Kept], (await BansAsync(cluster["h4"]))[Kept]);
    }

    [Fact]
    public async Task Ban_triggered_by_a_rate_limit_does_not_shorten_an_operator_ban()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        await BanAsync(cluster["h1"], Kept, TimeSpan.FromHours(1));
        var before = await BansAsync(cluster["h1"]);

        foreach (var client in new[] { Kept, BannedOnMajority })
            cluster["h1"].Guardian.Tell(new TrafficMessages.BanClient(Network(client), TimeSpan.FromMinutes(1), "www: scanners"));

        var bans = await BansAsync(cluster["h1"]);
        Assert.Equal([Kept, BannedOnMajority], bans.Keys.Order());
        Assert.Equal(before[Kept], bans[Kept]);
    }

    private static Task SameEverywhereAsync(TestCluster cluster) => Poll.UntilAsync(
        async () =>
        {
            var bans = await Task.WhenAll(cluster.RunningNodes.Select(BansAsync));
            return bans.All(each =>
                each.Keys.Order().SequenceEqual([Kept, BannedOnMajority, BannedOnMinority])
                && each.All(ban => bans[0][ban.Key] == ban.Value))
                && cluster.RunningNodes.All(node =>
                    IsBanned(node, Kept)
                    && IsBanned(node, BannedOnMajority)
                    && IsBanned(node, BannedOnMinority)
                    && !IsBanned(node, Lifted)
                    && !IsBanned(node, Shortened));
        },
        "the same three bans with the same ends on all nodes");

    private static IPNetwork Network(string client) => new(IPAddress.Parse(client), 32);

    private static bool IsBanned(TestNode node, string client) =>
        node.DataPlane.Guard.Bans.Contains(IPAddress.Parse(client).GetAddressBytes());

    private static async Task BanAsync(TestNode node, string client, TimeSpan time) =>
        Assert.True((await node.AskAsync<AdminMessages.ChangeResult>(new ClientMessages.AddBan(Network(client), time, "test"))).Accepted);

    /// <summary>Returns the latest expiry time of each banned client.</summary>
    private static async Task<Dictionary<string, string>> BansAsync(TestNode node) =>
        (await node.AskAsync<ClientMessages.BanTable>(ClientMessages.GetBans.Instance)).Rows.GroupBy(row => row.Network)
            .ToDictionary(bans => bans.Key, bans => bans.Max(row => row.Until)!);
}
