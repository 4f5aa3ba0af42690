using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Site;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>A reload changes the kernel's rules before it is known to succeed.</summary>
public sealed class RejectedReloadTests
{
    private const int OldPort = 7001, NewPort = 7002;

    [Fact]
    public void Frontend_that_cannot_open_restores_the_forwarded_ports_of_the_others()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 1);
        LabSite.AppendSharedConfig($"ha.frontends.direct {{ mode = kernel, bind = \"*:{OldPort}\", backend = app }}");
        var (node, _) = site.StartAndPickPair();
        site.Await("the old port is forwarded", () => Serves(OldPort));
        var file = LabCluster.DefaultSharedConfig;
        File.WriteAllText(file, File.ReadAllText(file).Replace($"*:{OldPort}", $"*:{NewPort}"));
        // Fails only when it is opened, because the host does not forward IPv6.
        LabSite.AppendSharedConfig("""
            ha.frontends.six { mode = kernel, bind = "[::]:7003", backend = six }
            ha.backends.six.servers.s1.address = "[2001:db8::5]:80"
            """);

        Assert.NotEqual(0, node.Pbm("config", "reload").Status);

        site.Await("the data plane has rejected it", () => File.ReadLines(node.Log).Any(
            line => line.Contains("ha/traffic: ") && line.Contains("net.ipv6.conf.all.forwarding is 0")));
        site.Await("only the old port is forwarded", () => Serves(OldPort) && !Serves(NewPort));

        bool Serves(int port) => ConnectProbe.Fetch(LabSite.Client, node.Address, port) is not null;
    }
}
