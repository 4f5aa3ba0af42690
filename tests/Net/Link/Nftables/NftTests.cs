using HaActors.Net.Link.Nftables;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Tests.Link.Nftables;

/// <summary>Tests the queries that bypass libnftables.</summary>
public sealed class NftTests
{
    [Theory]
    [InlineData("inet", "ip")]
    [InlineData("ip", "ip6")]
    [InlineData("ip6", "arp")]
    [InlineData("arp", "netdev")]
    [InlineData("netdev", "inet")]
    public Task Table_is_found_only_by_its_own_family_and_name(string family, string otherFamily) => Run(nft =>
    {
        Assert.Null(nft.Run($"add table {family} first\nadd table {family} second"));

        Assert.True(nft.HasTable(family, "first") && nft.HasTable(family, "second"));
        Assert.False(nft.HasTable(otherFamily, "first") || nft.HasTable(family, "firs"));
        Assert.Null(nft.DeleteTable(family, "first"));
        Assert.False(nft.HasTable(family, "first"));
    });

    [Fact]
    public Task Counters_of_one_table_are_read_even_if_the_reply_needs_several_datagrams() => Run(nft =>
    {
        var expected = Enumerable.Range(0, 600).ToDictionary(i => $"c{i}", i => (long)i << 32);
        var counters = expected.Select(counter => $"add counter inet own {counter.Key} packets {counter.Value} bytes 1\n");
        Assert.Null(nft.Run($"add table inet other\nadd counter inet other foreign\nadd table inet own\n{string.Concat(counters)}"));

        Assert.Equal(expected, nft.ReadCounters("inet", "own"));
        Assert.Null(nft.ReadCounters("inet", "missing"));
    });

    [Fact]
    public Task Trial_reports_what_the_kernel_rejects_and_leaves_the_tables_of_a_node_alone() => Run(node =>
    {
        const string script = "add table ip haactors_a\nadd chain ip haactors_a in { type filter hook input priority 0; }\n";
        Assert.Null(node.Run($"add table ip haactors_a{node.Flags}"));
        using (var trial = Nft.ForTrial())
        {
            Assert.Null(trial.Run(script));
            Assert.True(node.TryRun("list ruleset", out var during));
            Assert.Contains("dormant", during, StringComparison.Ordinal);

            // Only the kernel knows that the input hook cannot masquerade.
            var error = trial.Run($"{script}add rule ip haactors_a in masquerade");
            Assert.Matches(@"not supported \(nftables \d+\.\d+\.\d+, Linux \d+\.\d+\)$", trial.AddVersions(error!));
        }

        Assert.True(node.TryRun("list ruleset", out var ruleset));
        Assert.DoesNotMatch("trial|chain", ruleset);
    });

    private static Task Run(Action<Nft> test) => TestNetworkNamespace.Run(() =>
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package libnftables1");
        using var nft = new Nft();
        test(nft);
    });
}
