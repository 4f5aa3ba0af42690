using System.Net;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class TicketKeyTests
{
    [Fact]
    public async Task Ticket_keys_are_replicated_to_peers_and_restored_on_a_restarted_node()
    {
        await using var cluster = new TestCluster { IsAuthenticated = _ => true };
        await cluster.StartAsync(2);
        var (first, second) = (cluster["h1"].DataPlane.TicketKeys.Current, cluster["h2"].DataPlane.TicketKeys.Current);
        await Poll.UntilAsync(() => Has(cluster["h2"], first) && Has(cluster["h1"], second), "the exchange of keys");

        cluster.Restart(await cluster.CrashAsync("h1"));

        await Poll.UntilAsync(() => Has(cluster["h1"], first) && Has(cluster["h1"], second), "the keys on the restarted node");
        Assert.NotEqual(first.Id, cluster["h1"].DataPlane.TicketKeys.Current.Id);
    }

    /// <summary>
    /// Real nodes cannot differ in this setting. Here h1 and h3 show when keys would have arrived, and offer theirs to h2.
    /// </summary>
    [Fact]
    public async Task Node_without_an_authenticated_cluster_neither_sends_nor_accepts_keys()
    {
        await using var cluster = new TestCluster { IsAuthenticated = node => node != "h2" };
        await cluster.StartAsync(3);
        TicketKey KeyOf(string node) => cluster[node].DataPlane.TicketKeys.Current;
        await Poll.UntilAsync(() => Has(cluster["h1"], KeyOf("h3")) && Has(cluster["h3"], KeyOf("h1")), "the exchange of keys");
        await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new ClientMessages.AddBan(
            IPNetwork.Parse("192.0.2.1/32"), TimeSpan.FromHours(1), ""));
        await Poll.UntilAsync(
            async () => (await cluster["h1"].AskAsync<ClientMessages.BanTable>(ClientMessages.GetBans.Instance)).Rows.Length == 1,
            "a later entry from h2");

        Assert.False(Has(cluster["h1"], KeyOf("h2")));
        Assert.False(Has(cluster["h2"], KeyOf("h1")));
    }

    private static bool Has(TestNode node, TicketKey key) => node.DataPlane.TicketKeys.All.Any(each => each.Export() == key.Export());
}
