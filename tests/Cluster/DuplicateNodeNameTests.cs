using HaActors.Actors.Messages;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Tests a machine that was given another node's name, for example by a copied file.</summary>
public sealed class DuplicateNodeNameTests
{
    [Fact]
    public async Task Duplicate_node_name_is_reported_with_both_addresses_and_the_older_member_stays()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var (first, second) = (cluster["h2"].Address, TestNode.Start("h2", 0, new(), cluster.Vips, cluster.Placement, cluster.Backend));
        try
        {
            second.Join(first);
            foreach (var queried in new[] { cluster["h1"], cluster["h2"], second })
            {
                await Poll.UntilAsync(
                    async () =>
                        (await queried.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(100, "h2", 0))).Rows.Any(row =>
                            row.Text.Contains("are both called h2", StringComparison.Ordinal)
                            && row.Text.Contains($":{first.Port} ", StringComparison.Ordinal)
                            && row.Text.Contains($":{second.Address.Port} ", StringComparison.Ordinal)),
                    $"{queried.Address} tells of both");
            }

            var rows = (await cluster["h1"].AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows;
            Assert.EndsWith($":{first.Port}", Assert.Single(rows, row => row.Name == "h2").Address);
        }
        finally
        {
            await second.System.Terminate();
        }
    }
}
