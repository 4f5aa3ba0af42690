using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Engine;

/// <summary>Drops packets on a lab host with nftables in its namespace. The sender sees neither a reset nor a carrier loss.</summary>
internal static class PacketLoss
{
    private const string Table = "loss";

    /// <summary>Skips the calling test if the kernel or the machine cannot drop packets this way.</summary>
    public static void Require()
    {
        LabFixture.Require();
        Assert.SkipWhen(
            Shell.Try("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin command -v nft").Status != 0, "needs nft: Debian package nftables");
    }

    /// <summary>Drops all packets from the given addresses to a host, from the host to them, or both.</summary>
    public static void Cut(string host, IEnumerable<string> peers, bool incoming = true, bool outgoing = true)
    {
        var set = $"{{ {string.Join(", ", peers)} }}";
        AddDropRule(host, "input", incoming ? $"ip saddr {set} drop" : "");
        AddDropRule(host, "output", outgoing ? $"ip daddr {set} drop" : "");
    }

    /// <summary>Drops a random share of a host's incoming packets.</summary>
    /// <param name="percent">1-99.</param>
    public static void Random(string host, int percent) => AddDropRule(host, "input", $"numgen random mod 100 < {percent} drop");

    /// <summary>Stops dropping packets.</summary>
    public static void Clear(string host) =>
        Shell.Try("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "nft", "delete", "table", "inet", Table);

    private static void AddDropRule(string host, string hook, string rule)
    {
        Nft(host, $"add table inet {Table}");
        Nft(host, $"add chain inet {Table} {hook} {{ type filter hook {hook} priority 0; }}");
        if (rule.Length > 0)
            Nft(host, $"add rule inet {Table} {hook} {rule}");
    }

    private static void Nft(string host, string command) => Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "nft", command);
}
