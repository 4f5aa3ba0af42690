using HaActors.Net.Link.Nftables;

namespace HaActors.Net.Tests.Link.Nftables;

public sealed class NftNamesTests
{
    [Theory]
    [InlineData("add chain ip t in { type filter hook input priority 0; }", "add chain ip t ha_in { type filter hook input priority 0; }")]
    [InlineData("add rule ip6 t tag ip6 daddr != @vips jump out", "add rule ip6 t ha_tag ip6 daddr != @ha_vips jump ha_out")]
    [InlineData("add element netdev t m { 0 : goto a, 1 : goto b }", "add element netdev t ha_m { 0 : goto ha_a, 1 : goto ha_b }")]
    [InlineData("flush set inet t ports\ndelete map inet t last", "flush set inet t ha_ports\ndelete map inet t ha_last")]
    [InlineData("fwd to \"eth0\"", "fwd to numgen random mod 1 offset 7")]
    [InlineData("fwd ip6 to fe80::1 device \"eth0\"", "fwd ip6 to fe80::1 device numgen random mod 1 offset 7")]
    public void Names_are_replaced(string script, string expected) => Assert.Equal(expected, Apply(script));

    [Theory]
    [InlineData("add set ip t open_0123 { type ipv4_addr; }\nupdate @open_0123 { ip saddr }")]
    [InlineData("add counter inet t f0\ncounter name f0")]
    [InlineData("@th,136,8 6 @ll,0,48 set 1 meta priority set none")]
    [InlineData("iifname \"veth@if3\" type filter hook ingress device \"eth0\"")]
    [InlineData("fwd to \"missing\"")]
    public void Other_text_is_unchanged(string script) => Assert.Equal(script, Apply(script));

    private static string Apply(string script) => NftNames.Apply(script, name => name == "eth0" ? 7 : null);
}
