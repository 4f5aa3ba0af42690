using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Net.Names;
using HaActors.Net.Tests.Health;

namespace HaActors.Net.Tests.Discovery;

/// <summary>The name server gives the target sN.test the addresses 10.0.0.N and 2001:db8::N, without additional records.</summary>
public sealed class SrvSourceTests : IDisposable
{
    private const byte A = 1, Srv = 33, ServerFailure = 2;

    private readonly ScriptedServer _dns;
    private (int Target, int Priority, int Weight)[] _records = [(1, 1, 1), (2, 1, 1)];
    private string _broken = "";
    private bool _isTruncated;

    public SrvSourceTests() => _dns = new ScriptedServer(ServeAsync);

    public void Dispose() => _dns.Dispose();

    [Fact]
    public async Task Servers_keep_the_name_the_priority_and_the_weight_within_that_priority()
    {
        _records = [(4, 30, 1), (1, 10, 60000), (2, 20, 3), (3, 20, 0)];
        using var source = new SrvSource(Using(_dns)) { HasRoute = _ => true };
        var servers = (await source.LookUpAsync()).Servers!.Value;

        Assert.Equal(
            [("s1.test", null, 256), ("s2.test", 20, 3), ("s3.test", 20, 1), ("s4.test", 30, 100)],
            servers.Select(entry => ServerEntry.Parse($"{entry}").ToSettings(new ServerSettings("", "", 0, 100, false)))
                .Select(server => (server.HostName, server.Priority, server.Weight)));
    }

    [Fact]
    public async Task Failing_target_is_skipped_or_keeps_its_last_address()
    {
        using var source = new SrvSource(Using(_dns)) { HasRoute = _ => true };
        _broken = "s2";
        Assert.Equal("10.0.0.1", await HostsAsync(source, "skipped s2.test"));
        _broken = "s1";
        Assert.Equal("10.0.0.1 10.0.0.2", await HostsAsync(source, "last known addresses of s1.test"));
    }

    [Fact]
    public async Task Silent_name_server_gets_only_the_first_query_of_a_lookup()
    {
        var connections = 0;
        using var silent = new ScriptedServer(stream =>
        {
            Interlocked.Increment(ref connections);
            return ScriptedServer.UntilClosedAsync(stream);
        });
        using var source = new SrvSource(Using(silent, _dns)) { HasRoute = _ => true };

        Assert.Equal("10.0.0.1 10.0.0.2", await HostsAsync(source));
        Assert.Equal(1, connections);
    }

    [Fact]
    public async Task Node_without_an_IPv4_route_uses_the_IPv6_addresses()
    {
        using var source = new SrvSource(Using(_dns)) { HasRoute = IsIPv6 };
        Assert.Equal("2001:db8::1 2001:db8::2", await HostsAsync(source));

        IPAddress[] both = [IPAddress.Loopback, IPAddress.IPv6Loopback];
        Assert.Equal([IPAddress.IPv6Loopback], AddressFamilies.KeepReachable(both, IsIPv6));
        Assert.Equal(both, AddressFamilies.KeepReachable(both, _ => false));

        static bool IsIPv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;
    }

    [Fact]
    public async Task Dual_stack_frontend_in_mode_kernel_gets_both_families()
    {
        using var source = new SrvSource(Using(_dns)) { RequiredFamilies = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6] };
        Assert.Equal("10.0.0.1 10.0.0.2 2001:db8::1 2001:db8::2", await HostsAsync(source));
    }

    [Fact]
    public async Task Server_that_is_missing_from_an_incomplete_response_stays()
    {
        using var source = new SrvSource(Using(_dns)) { HasRoute = _ => true };
        await source.LookUpAsync();
        _records = [.. Enumerable.Repeat((2, 1, 1), 2400)];
        Assert.Equal("10.0.0.1 10.0.0.2", await HostsAsync(source, "incomplete"));
        _records = [(2, 1, 1)];
        Assert.Equal("10.0.0.2", await HostsAsync(source));

        _isTruncated = true;
        Assert.Contains("truncated the response", (await source.LookUpAsync()).Error);
    }

    private static SrvDiscovery Using(params ScriptedServer[] servers) =>
        new("_app._tcp.test", [.. servers.Select(server => new IPEndPoint(IPAddress.Loopback, server.Port))]);

    private static async Task<string> HostsAsync(SrvSource source, string error = "^$")
    {
        var result = await source.LookUpAsync();
        Assert.Matches(error, result.Error);
        return string.Join(' ', result.Servers!.Value.Select(server => server.Host));
    }

    private static byte[] Number(int value) => [(byte)(value >> 8), (byte)value];

    private static byte[] SrvData((int Target, int Priority, int Weight) record) =>
        [.. Number(record.Priority), .. Number(record.Weight), 0, 80, .. Encoding.ASCII.GetBytes($"\u0002s{record.Target}\u0004test\0")];

    private async Task ServeAsync(Stream stream)
    {
        var size = new byte[2];
        while (true)
        {
            await stream.ReadExactlyAsync(size);
            var query = new byte[size[1]];
            await stream.ReadExactlyAsync(query);
            var response = Respond(query);
            await stream.WriteAsync((byte[])[.. Number(response.Length), .. response]);
        }
    }

    private byte[] Respond(byte[] query)
    {
        var question = query[12..(Array.IndexOf(query, (byte)0, 12) + 5)];
        var type = question[^3];
        var label = Encoding.ASCII.GetString(question, 1, question[0]);
        byte[][] answers = type switch
        {
            _ when label == _broken => [],
            Srv => [.. _records.Select(SrvData)],
            _ => [IPAddress.Parse((type == A ? "10.0.0." : "2001:db8::") + label[1..]).GetAddressBytes()],
        };
        var flags = 0x8180 | (_isTruncated && type == Srv ? 0x200 : 0) | (label == _broken ? ServerFailure : 0);
        return
        [
            .. query[..2], .. Number(flags), 0, 1, .. Number(answers.Length), 0, 0, 0, 0, .. question,
            .. answers.SelectMany(data => (byte[])[0xc0, 12, 0, type, 0, 1, 0, 0, 0, 1, .. Number(data.Length), .. data]),
        ];
    }
}
