using HaActors.Lab.Measure;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>A false takeover loses no connection, neither on the paused owner nor on its successor.</summary>
public sealed class PausedOwnerTests
{
    [Theory]
    [InlineData("virtual-mac = on")]
    [InlineData("spread = connections")]
    public void Connections_of_both_families_survive_a_pause_of_the_owners_machine(string setting)
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, ipv6: true, slowTimers: false);
        // Each node uses its own servers, because those of the paused machine do not respond.
        site.Lab.Configure($"ha.vip-defaults {{ {setting} }}, ha.node.silence-grace = 1m, ha.backends.app.prefer-local = true");
        var (owner, successor) = site.StartAndPickPair();
        string[] addresses = [site.Lab.Addresses[0], LabSite.Ipv6Of(site.Lab.Addresses[0])];
        List<ConnectionLoad> loads = [];
        OpenConnections();

        owner.PauseMachine(() =>
        {
            site.Await("the successor takes over", () => site.Lab.VipsOn(successor).Contains(addresses[0]));
            OpenConnections();
        });
        site.Await("each address has one owner", () => site.Lab.IsBalanced(site.Lab.Nodes));
        foreach (var load in loads)
        {
            var before = load.Responses;
            site.Await("the clients continue", () => load.Responses > before + 40);
        }

        Assert.Empty(loads.ConvertAll(load => load.Stop()).SelectMany(result => result.Errors));

        void OpenConnections()
        {
            loads.Add(LabSite.StartLoad(addresses, 8, lifetime: null));
            site.Await("connections are open", () => loads[^1].Opened >= 8);
        }
    }
}
