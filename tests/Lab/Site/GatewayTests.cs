using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>The client's machine is the nodes' gateway, and keeps its neighbour entries for a long time, like a hardware router.</summary>
public sealed class GatewayTests
{
    private const string NoNode = "02:00:00:00:00:99";

    [Fact]
    public void Owner_corrects_a_wrong_entry_of_the_gateway_and_reports_one_that_it_cannot_correct()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 1);
        Run(LabSite.Client, "sysctl -qw net.ipv4.ip_forward=1 net.ipv4.neigh.eth0.base_reachable_time_ms=1200000");
        foreach (var node in site.Lab.Nodes)
            Run(node.Name, "ip route replace default via 10.77.0.1");
        site.Lab.Configure("ha.vip-defaults { garp-delay = 0s, garp-lower-prio-delay = 0s }");
        var (owner, _) = site.StartAndPickPair();
        var vip = site.Lab.Addresses[0];

        Run(LabSite.Client, $"ip neigh replace {vip} lladdr {NoNode} dev eth0 nud permanent");
        site.Await("status names the gateway", () => Status().Contains("the gateway does not send v1", StringComparison.Ordinal), Status);

        Run(LabSite.Client, $"ip neigh replace {vip} lladdr {NoNode} dev eth0 nud reachable");
        site.Await("the gateway's entry is right", site.Lab.ClientArpMatchesHolders);
        site.Await("status has recovered", () => !Status().Contains("gateway", StringComparison.Ordinal), Status);
        Assert.NotNull(LabSite.Fetch(vip));

        string Status() => owner.Pbm("status", "show").Output;
    }

    private static void Run(string host, string command) =>
        Shell.Run("ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command.Split(' ')]);
}
