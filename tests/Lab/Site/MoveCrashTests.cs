using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Kills the previous owner, the new owner or both while the previous owner still serves connections of a moved address.</summary>
[RunsInPairs]
public sealed class MoveCrashTests
{
    [Theory]
    [InlineData("old")]
    [InlineData("new")]
    [InlineData("old new")]
    public void Crash_during_a_vip_move_leaves_no_kernel_state(string victims)
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, ipv6: true);
        var (from, to) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad([site.Lab.Addresses[0], LabSite.Ipv6Of(site.Lab.Addresses[0])], 8, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 8);
        site.Move(to);
        site.Await("the old owner keeps them", () => MoveLeftovers.Dump(from) is var kept
            && kept.Contains(site.Lab.Addresses[0], StringComparison.Ordinal)
            && kept.Contains(LabSite.Ipv6Of(site.Lab.Addresses[0]), StringComparison.Ordinal));
        Assert.Contains("haactors_", LabNetwork.DumpHandoverState(to.Name));

        List<LabNode> dead = [.. victims.Split(' ').Select(victim => victim == "old" ? from : to)];
        dead.ForEach(victim => victim.Kill());

        if (dead.Count == 1)
        {
            var left = dead[0] == from ? to : from;
            site.Await($"{left.Name} has every address", () => site.Lab.IsBalancedAmong([left]));
            site.Await("it is served", () => LabSite.Fetch(site.Lab.Addresses[0]) is not null);
        }

        crowd.Stop();
        site.AwaitKernelStateRestored();
    }
}
