using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Limits;

namespace HaActors.Proxy.Tests.Limits;

/// <summary>Tests which clients a limit counts and bans as one source.</summary>
public sealed class LimitSourceTests
{
    [Theory]
    [InlineData("192.0.2.7", 32, "192.0.2.7")]
    [InlineData("192.0.2.7", 24, "192.0.2.0/24")]
    [InlineData("2001:db8:1:2:3::4", 32, "2001:db8:1:2::/64")]
    [InlineData("64:ff9b::192.0.2.7", 32, "64:ff9b::c000:207")]
    [InlineData("64:ff9b::192.0.2.7", 24, "64:ff9b::c000:200/120")]
    [InlineData("64:ff9b:1::192.0.2.7", 32, "64:ff9b:1::c000:207")]
    // ::/64 would contain every IPv4 address in its mapped form.
    [InlineData("::1", 32, "::1")]
    public void Translated_ipv4_clients_are_not_grouped_by_their_ipv6_prefix(string client, int length4, string network)
    {
        var key = new LimitKey(StickKey.Source) { Length4 = length4 };
        var source = LimitSource.FromAddress(IPAddress.Parse(client).GetAddressBytes(), key);
        Assert.Equal(network, Networks.Format(Networks.FromUInt128(source.Number, key.Length4, key.Length6)));
    }
}
