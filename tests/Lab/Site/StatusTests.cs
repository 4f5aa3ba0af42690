using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary><c>pbm status -check yes</c> against real nodes, whose cluster port is on a network of its own.</summary>
public sealed class StatusTests
{
    // An owner that is cut off from a separate cluster network may have lost its servers too.
    [Theory]
    [InlineData(false, "good: 2 of 2 addresses served")]
    [InlineData(true, "h1 cannot confirm that clients reach")]
    public void Status_check_warns_of_differing_configurations_and_a_blocked_cluster_port(bool hasClusterNetwork, string verdict)
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, ownClusterNetwork: hasClusterNetwork);
        var (first, second) = (site.Lab.Nodes[0], site.Lab.Nodes[1]);
        var (status, output, _) = Check(first);
        Assert.Equal((3, "UNKNOWN:"), (status, output.Split(' ')[0]));
        site.StartAndPickPair();
        Await(first, 0, "OK: 2 of 2 addresses served");

        Reload(second, "ha.placement.max-moves = 7");
        Await(first, 1, "WARNING: the configuration of h2 differs from that of h1 in ha.placement.max-moves.");
        Reload(second, "");
        Await(first, 0, "OK: 2 of 2 addresses served");

        LabSite.BlockClusterPort([first], [second]);
        Await(first, 1, "h2 is running, but its cluster port cannot be reached.", verdict);

        void Await(LabNode node, int exitStatus, params string[] texts) => site.Await(
            texts[0],
            () =>
                Check(node) is var check
                && check.Status == exitStatus
                && texts.All(text => check.Output.Contains(text, StringComparison.Ordinal)),
            () => Check(node).Output);
    }

    private static (int Status, string Output, string Error) Check(LabNode node) => node.Pbm("status", "-check", "yes");

    private static void Reload(LabNode node, string lines)
    {
        LabSite.Configure(lines, node);
        Assert.Equal(0, node.Pbm("config", "reload").Status);
    }
}
