using System.Net;
using HaActors.Net.Link.Nftables;

namespace HaActors.Net.Tests.Link.Nftables;

public sealed class AcceptScriptTests
{
    [Fact]
    public void Nftables_script_recreates_the_table_with_one_drop_rule_per_address_family() => Assert.Equal(
        """
        add table inet haactors_accept
        delete table inet haactors_accept
        add table inet haactors_accept
        add chain inet haactors_accept in { type filter hook input priority -1; policy accept; }
        add rule inet haactors_accept in iifname "lo" accept
        add rule inet haactors_accept in icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
        add rule inet haactors_accept in ip daddr { 10.77.0.101, 10.77.0.102 } counter drop
        add rule inet haactors_accept in ip6 daddr { 2001:db8:77::101 } counter drop

        """,
        AcceptScript.Build([.. new[] { "10.77.0.101", "2001:db8:77::101", "10.77.0.102", "10.77.0.101" }.Select(IPAddress.Parse)], ""));

    [Fact]
    public void Empty_address_list_deletes_the_nftables_table() =>
        Assert.Equal("add table inet haactors_accept\ndelete table inet haactors_accept\n", AcceptScript.Build([], ""));
}
