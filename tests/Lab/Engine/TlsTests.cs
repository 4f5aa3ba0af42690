using System.Text;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Engine;

/// <summary>
/// Runs three real node processes with ha.cluster.tls. Traffic must be encrypted and unauthenticated peers must be rejected.
/// </summary>
public sealed class TlsTests : IDisposable
{
    private const int MinCaptureBytes = 20_000;   // A few seconds of gossip and heartbeats.

    private static readonly TimeSpan LongEnoughToLeave = TimeSpan.FromSeconds(5);

    private readonly TestCa _authority = new();

    [Fact]
    public void Cluster_traffic_contains_no_plaintext()
    {
        using var cluster = Start();
        var wire = CaptureTraffic(cluster);
        Assert.All(["akka", "system", "user", "cluster", "10.77.0.1"], word => Assert.DoesNotContain(word, wire));
    }

    [Theory]
    [InlineData(true, "its certificate must be issued by a CA in")]
    [InlineData(false, "the peer does not use TLS")]
    public void Node_without_a_trusted_certificate_is_rejected(bool hasCertificate, string cause)
    {
        using var cluster = Start();
        using var others = new TestCa();
        var (name, address) = ClusterUnderTest.Bystander;
        using var outsider = new LabNode(name, address, Programs.Folder);
        outsider.WriteConfig(Programs.SharedConfig, hasCertificate ? Tls(others, outsider) : "");
        outsider.Start();
        try
        {
            Poll.Until(() => File.ReadAllText(cluster.Nodes[0].Log).Contains(cause, StringComparison.Ordinal), cause);
            cluster.AwaitMembers(cluster.Nodes, up: 3);
        }
        finally
        {
            outsider.Kill();
        }
        Assert.DoesNotContain(cluster.Nodes, ClusterUnderTest.WasRemoved);
        Assert.Single(File.ReadLines(cluster.Nodes[0].Log), line => line.Contains(cause, StringComparison.Ordinal));
    }

    /// <summary>Akka shuts a node down if the handshake of one of its outgoing connections fails.</summary>
    [Fact]
    public void Seed_with_an_untrusted_certificate_does_not_remove_other_nodes()
    {
        using var cluster = Start();
        using var others = new TestCa();
        var (lost, rest) = (cluster.Nodes[2], cluster.Nodes[..2]);
        // The others still count it as a member and connect to it.
        lost.Kill();
        lost.WriteConfig(Programs.SharedConfig, Tls(others, lost));
        lost.Start();
        Poll.Until(
            () => rest.All(node =>
                File.ReadAllText(node.Log).Contains($"{lost.Address} closed: its certificate", StringComparison.Ordinal)),
            "both turn it away");
        Thread.Sleep(LongEnoughToLeave);
        cluster.AwaitMembers(rest, up: 2);
        Assert.DoesNotContain(rest, ClusterUnderTest.WasRemoved);

        lost.Kill();
        lost.WriteConfig(Programs.SharedConfig, Tls(_authority, lost));
        lost.Start();
        cluster.AwaitMembers(cluster.Nodes, up: 3);
        Assert.Equal(0, rest[0].Stop());
        cluster.AwaitMembers([rest[1], lost], up: 2);
    }

    /// <summary>A certificate is valid for one address only.</summary>
    [Fact]
    public void Certificate_of_another_node_is_rejected_by_address_verification()
    {
        using var cluster = Start();
        var (name, address) = ClusterUnderTest.Bystander;
        using var thief = new LabNode(name, address, Programs.Folder);
        // This node does not verify that its certificate contains its own address.
        thief.WriteConfig(
            Programs.SharedConfig, Tls(_authority, cluster.Nodes[0]).Replace("verify-address = true", "", StringComparison.Ordinal));
        thief.Start();
        try
        {
            Poll.Until(
                () => File.ReadAllText(cluster.Nodes[1].Log).Contains($"its certificate must list {address}", StringComparison.Ordinal),
                "it is turned away");
        }
        finally
        {
            thief.Kill();
        }

        cluster.AwaitMembers(cluster.Nodes, up: 3);
    }

    public void Dispose() => _authority.Dispose();

    private ClusterUnderTest Start() => ClusterUnderTest.Start(own: node => Tls(_authority, node));

    /// <summary>Captures a few seconds of cluster traffic with tcpdump and returns it as Latin-1 text.</summary>
    private static string CaptureTraffic(ClusterUnderTest cluster)
    {
        var file = Path.Combine(LabNetwork.StateFolder, "cluster.pcap");
        using var tcpdump = Shell.Start(
            Path.Combine(LabNetwork.StateFolder, "tcpdump.log"), "ip", "netns", "exec", LabNetwork.NamespaceOf(cluster.Nodes[0].Name),
            "tcpdump", "-Z", "root", "-i", "eth0", "-U", "-s0", "-w", file, "tcp port 4053");
        Poll.Until(() => File.Exists(file) && new FileInfo(file).Length > MinCaptureBytes, "the nodes talk");
        LabNative.Signal(tcpdump.Id, LabNative.SigTerm);
        tcpdump.WaitForExit();
        return File.ReadAllText(file, Encoding.Latin1);
    }

    private static string Tls(TestCa authority, LabNode node)
    {
        var issued = authority.Issue(node.Name, node.Address);
        return $"ha.cluster.tls {{ certificate = \"{issued.Certificate}\", key = \"{issued.Key}\", ca = \"{authority.CaFile}\", "
            + $"verify-address = true }}";
    }
}
