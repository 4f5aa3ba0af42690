using System.Net;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Keepalived;

public sealed class LocalNetworksTests
{
    private const string Peer = "unicast_peer { 10.0.0.2 }";
    private const string Route = "routes = [\"10.9.0.0/24 dev eth0 metric 4103\"]";

    [Theory]
    [InlineData("10.0.0.1 10.9.0.9", "", true)]
    [InlineData("10.0.0.1", Peer, true)]
    [InlineData("10.9.0.1", "", false)]
    [InlineData("192.0.2.1", Peer, false)]
    public void Address_outside_the_subnets_gets_a_route_only_on_a_related_machine(string own, string lines, bool isRouted)
    {
        var text = Import(own, lines);

        Assert.Contains($"addresses = [\"10.9.0.9/{(isRouted ? 32 : 24)}\"]", text);
        Assert.Equal(isRouted, text.Contains(Route, StringComparison.Ordinal));
    }

    [Fact]
    public void Subnet_route_does_not_make_unprivileged_programs_run_as_root()
    {
        var text = Import("10.0.0.1 10.9.0.9", "notify_master /bin/true nobody");

        Assert.Contains("script-user = \"nobody\"", text);
        Assert.Contains(Route, text);
    }

    [Theory]
    [InlineData("10.9.0.9 10.0.0.1", "10.0.0.1, 10.0.0.2")]
    [InlineData("10.0.0.7 10.0.0.2", "10.0.0.2")]
    [InlineData("192.0.2.1", "10.0.0.2")]
    public void Unicast_source_defaults_to_the_first_permanent_address_on_a_related_machine(string own, string peers) =>
        Assert.Contains($"unicast-peers = [{peers}]", Import(own, Peer).Replace("\"", ""));

    [Theory]
    [InlineData("fe80::1")]
    [InlineData("192.0.2.11")]
    [InlineData("2001:db8::11")]
    public void Addresses_on_an_interface_that_lacks_one_of_their_families_stay_in_the_vip(string onEth1)
    {
        var text = Import("10.9.0.1", "virtual_ipaddress_excluded {\n192.0.2.9/24 dev eth1\n2001:db8::9/64 dev eth1\n}", onEth1);

        Assert.Contains("address-interfaces = [\"192.0.2.9 eth1\", \"2001:db8::9 eth1\"]", text);
    }

    /// <summary>Returns the configuration and the warnings.</summary>
    private static string Import(string own, string lines, string onEth1 = "fe80::1")
    {
        using var files = new TempFiles();
        using var output = new StringWriter();
        var file = files.Write(
            "keepalived.conf", $"vrrp_instance a {{\ninterface eth0\nvirtual_router_id 7\n{lines}\nvirtual_ipaddress {{ 10.9.0.9/24 }} }}");
        var interfaces = Interfaces.None.ByName.Add("eth0", [.. own.Split(' ').Select(host => new IpPrefix(IPAddress.Parse(host), 24))]);
        interfaces = interfaces.Add("eth1", [new IpPrefix(IPAddress.Parse(onEth1), 24)]);
        Assert.True(ImportCommand.Run(new(file, [], null), output, output, new Interfaces(interfaces)));
        return output.ToString();
    }
}
