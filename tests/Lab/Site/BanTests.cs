using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Tests bans on real nodes.</summary>
[Trait("Tier", "Gate")]
public sealed class BanTests
{
    private const string Banned = "10.77.0.9";

    [Fact]
    public void Bans_survive_a_crash_of_all_nodes_and_keep_their_expiry()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 1);
        foreach (var node in site.Lab.Nodes)
        {
            // Set up the state directory as systemd does.
            Directory.CreateDirectory(StateOf(node));
            node.Environment.Add($"STATE_DIRECTORY={StateOf(node)}");
            node.Start();
        }

        site.Await("the address is served", IsServed);
        Assert.Equal(0, site.Lab.Nodes[0].Pbm("ban", "add", "-network", Banned, "-time", "1h").Status);
        site.Await("both know of the ban, and have noted it", () =>
            site.Lab.Nodes.All(node =>
                File.Exists(BansOf(node)) && File.ReadAllText(BansOf(node)).Contains(Banned, StringComparison.Ordinal)));
        var before = Show(site.Lab.Nodes[0]);
        Assert.Contains(Banned, before, StringComparison.Ordinal);

        foreach (var node in site.Lab.Nodes)
            node.Kill();
        foreach (var node in site.Lab.Nodes)
            node.Start();

        site.Await("the address is served again", IsServed);
        // One of them serves it; the other may still be starting.
        site.Await(
            "both have the bans as they were",
            () => site.Lab.Nodes.All(node => Show(node) == before),
            () => $"{before}\n{string.Join('\n', site.Lab.Nodes.Select(Show))}");

        bool IsServed() => LabSite.Fetch(site.Lab.Addresses[0]) is not null;
    }

    /// <summary>Returns all bans with their expiry times.</summary>
    private static string Show(LabNode node) => node.Pbm("ban", "show", "-o", "json").Output;

    private static string StateOf(LabNode node) => Path.Combine(LabNetwork.StateFolder, $"{node.Name}.state");

    private static string BansOf(LabNode node) => Path.Combine(StateOf(node), "bans");
}
