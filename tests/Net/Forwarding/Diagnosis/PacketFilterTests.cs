using HaActors.Net.Forwarding.Diagnosis;

namespace HaActors.Net.Tests.Forwarding.Diagnosis;

public sealed class PacketFilterTests
{
    private static readonly PacketPath Path = new(IsV4: true, new HashSet<string> { "eth0" }, Port: 8080) { Output = "eth1" };

    [Theory]
    [InlineData("drop", "", "")]
    [InlineData("drop", "ct state established,related counter accept", "")]
    [InlineData("drop", "ct state vmap { invalid : drop, established : accept }", "")]
    [InlineData("drop", "iifname \"docker0\" oifname != \"docker0\" accept|oifname \"br-*\" jump user", "accept")]
    [InlineData("drop", "meta l4proto icmp icmp type echo-request accept", "")]
    [InlineData("drop", "tcp dport { 22, 80-443 } accept", "")]
    [InlineData("drop", "counter comment \"never accept this\"", "")]
    [InlineData("drop", "jump user", "return|accept")]
    [InlineData("accept", "counter reject with icmp type host-prohibited|accept", "")]
    [InlineData("accept", "goto user", "log prefix \"dropped \" drop")]
    public void Firewall_chain_that_drops_every_new_connection_is_reported(string policy, string forward, string user) =>
        Assert.Equal(("inet filter", "forward"), Filter(policy, forward, user).FindDrop(Path));

    [Theory]
    [InlineData("accept", "ct state invalid drop", "")]
    [InlineData("accept", "ip saddr 192.0.2.1 jump user", "drop")]
    [InlineData("accept", "jump user", "ct status dnat return|drop")]
    [InlineData("drop", "ct status dnat accept", "")]
    [InlineData("drop", "jump user", "ct state established,new accept")]
    [InlineData("drop", "iifname \"eth*\" oifname { \"eth1\", \"eth2\" } tcp dport 8000-9000 accept", "")]
    [InlineData("drop", "iifname != \"docker0\" ct state != invalid accept", "")]
    [InlineData("drop", "tcp dport @published accept", "")]
    [InlineData("drop", "ip daddr . tcp dport { 10.0.0.5 . 8080 } accept", "")]
    [InlineData("drop", "iifname vmap { \"eth0\" : jump user }", "accept")]
    [InlineData("drop", "jump user", "jump user")]
    public void Chain_that_may_accept_a_connection_is_not_reported(string policy, string forward, string user) =>
        Assert.Null(Filter(policy, forward, user).FindDrop(Path));

    [Fact]
    public void Forward_chain_drop_is_not_reported_for_a_local_server() =>
        Assert.Null(Filter("drop", "", "").FindDrop(Path with { Output = "lo" }));

    [Theory]
    [InlineData("-j RETURN", true, true)]
    [InlineData("-j RETURN", false, false)]
    [InlineData("-m conntrack --ctstate DNAT -j ACCEPT", true, false)]
    [InlineData("! -i docker0 -p tcp -m tcp --dport 8000:9000 -j ACCEPT", true, false)]
    public void Dropping_rule_is_detected_in_an_iptables_legacy_listing(string userRule, bool isV4, bool isDropped)
    {
        var listing = FilterListing.FromIptables("ip", $"""
            *filter
            :FORWARD DROP [0:0]
            :DOCKER-USER - [0:0]
            -A FORWARD -j DOCKER-USER
            -A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -m comment --comment "x -j ACCEPT" -j ACCEPT
            -A FORWARD -i docker0 ! -o docker0 -j ACCEPT
            -A DOCKER-USER {userRule}
            COMMIT
            """);

        Assert.Equal(isDropped, new PacketFilter(listing).FindDrop(Path with { IsV4 = isV4 }) is not null);
    }

    private static PacketFilter Filter(string policy, string forward, string user) => new(
        $"table inet filter {{\n\tchain forward {{\n\t\ttype filter hook forward priority filter; policy {policy};\n"
        + $"{Rules(forward)}\t}}\n\n\tchain user {{\n{Rules(user)}\t}}\n}}\n");

    private static string Rules(string rules) => string.Concat(rules.Split('|').Select(rule => $"\t\t{rule}\n"));
}
