using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Preface;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Preface;

/// <summary>Tests what a relay reads or sends before the payload.</summary>
public sealed class PrefaceTests
{
    [Theory]
    [InlineData(ProxyHeader.Version1)]
    [InlineData(ProxyHeader.Version2)]
    public void Server_receives_a_PROXY_header(ProxyHeader version)
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        var pool = Pool(0, listener);
        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[0] with { SendProxy = version }] });
        using var client = plane.Connect();
        client.SendText("payload");
        using var server = Accept(listener);

        var room = new byte[ProxyProtocol.MaxWrittenLength];
        var source = new SocketName((IPEndPoint)client.LocalEndPoint!);
        var destination = new SocketName(plane.Endpoint);
        var length = version == ProxyHeader.Version1
            ? ProxyProtocol.WriteV1(room, source, destination)
            : ProxyProtocol.WriteV2(room, source, destination);
        server.Expect(Encoding.Latin1.GetString(room, 0, length));
        server.Expect("payload");
    }

    [Fact]
    public void Client_address_from_a_PROXY_header_is_forwarded_and_shown_in_the_session_list()
    {
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true });
        using var listener = plane.Listen();
        var pool = Pool(0, listener);
        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[0] with { SendProxy = ProxyHeader.Version1 }] });
        using var client = plane.Connect();
        // Send the header in two parts, with the payload directly after it.
        client.SendText("PROXY TCP4 192.0.2.");
        client.SendText("7 198.51.100.1 1111 443\r\nhello");
        using var server = Accept(listener);

        server.Expect("PROXY TCP4 192.0.2.7 198.51.100.1 1111 443\r\nhello");
        Assert.Equal("192.0.2.7:1111", Assert.Single(plane.Plane.ListSessions(new SessionFilter(), 10)).Client.ToString());
    }

    [Theory]
    [InlineData("127.0.0.0/8", true)]
    [InlineData("192.0.2.7/32", false)]
    [InlineData(null, false)]
    public void Only_a_listed_peer_may_send_a_PROXY_header(string? network, bool isServed)
    {
        using var plane = new ProxyFixture(loops: 1);
        ImmutableArray<IPNetwork> senders = network is null ? [] : [IPNetwork.Parse(network)];
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true, ProxySenders = senders });
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();

        if (!isServed)
        {
            client.ExpectReset();
            Assert.False(listener.Poll(0, SelectMode.SelectRead));
            return;
        }

        client.SendText("PROXY TCP4 192.0.2.7 192.0.2.1 1111 80\r\npayload");
        using var server = listener.Accept();
        server.Expect("payload");
    }

    [Fact]
    public void Client_without_the_required_PROXY_header_is_reset()
    {
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true });
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();

        client.SendText("GET / HTTP/1.1\r\n");
        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.BadHeader) == 1, "the outcome");
        Assert.False(listener.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Client_that_sends_no_PROXY_header_within_the_timeout_is_reset()
    {
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true, InspectTimeout = TimeSpan.FromMilliseconds(50) });
        using var client = plane.Connect();

        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientTimeout) == 1, "the outcome");
    }

    [Theory]
    [InlineData("shop.example.org", "shop")]
    [InlineData("SHOP.example.ORG", "shop")]
    [InlineData("a.b.example.org", "wild")]
    [InlineData("example.org", "app")]
    [InlineData("other.example.net", "app")]
    public async Task Tls_connection_goes_to_the_backend_of_its_server_name(string name, string backend)
    {
        using var plane = new ProxyFixture(loops: 1);
        var listeners = NamedBackends(plane);
        using var client = plane.Connect();
        using var tls = new SslStream(new NetworkStream(client));
        var handshake = tls.AuthenticateAsClientAsync(name);
        using var server = Accept(listeners[backend]);

        var hello = server.ReceiveExactly(200);
        Assert.Equal(PrefaceState.Incomplete, ClientHello.Read(hello, out _, out _));
        Assert.Equal(22, hello[0]);
        server.Abort();
        await Assert.ThrowsAnyAsync<Exception>(() => handshake);
    }

    [Theory]
    [InlineData("EHLO me\r\n")]
    [InlineData("\u0016\u0003\u0001\u0000\u0000")]
    [InlineData("\u0016\u0003\u0001\u0000\u0005\u0002....")]
    public void Non_TLS_client_goes_to_the_default_backend(string bytes)
    {
        using var plane = new ProxyFixture(loops: 1);
        var listeners = NamedBackends(plane);
        using var client = plane.Connect();
        client.SendText(bytes);
        using var server = Accept(listeners["app"]);

        server.Expect(bytes);
    }

    [Theory]
    [InlineData(null, "shop")]
    [InlineData("SSH-2.0", "wild")]
    [InlineData("", "app")]
    public async Task Rules_distinguish_a_client_hello_from_other_data_and_from_silence(string? text, string backend)
    {
        using var plane = new ProxyFixture(loops: 1);
        var listeners = NamedBackends(plane, text == "" ? TimeSpan.FromMilliseconds(50) : null,
        [
            new HttpRule(new HttpCondition.FirstBytes(IsClientHello: true), new UseBackendAction("shop")),
            new HttpRule(new HttpCondition.FirstBytes(IsClientHello: false), new UseBackendAction("wild")),
        ]);
        using var client = plane.Connect();
        client.Send(text is null ? await HelloOf("other.test") : Encoding.ASCII.GetBytes(text));
        using var server = Accept(listeners[backend]);

        server.SendText("ready");
        client.Expect("ready");
    }

    [Theory]
    [InlineData("acme-tls/1", "shop")]
    [InlineData("h2,acme-tls/1", "shop")]
    [InlineData("h2,acme-tls/10", "app")]
    [InlineData("", "app")]
    public async Task ALPN_rule_matches_any_protocol_that_the_client_offers(string offered, string backend)
    {
        using var plane = new ProxyFixture(loops: 1);
        var isAcme = new HttpCondition.Text(HttpSubject.Alpn, "", HttpMatch.Exact, ["acme-tls/1"], false);
        var listeners = NamedBackends(plane, rules: [new HttpRule(isAcme, new UseBackendAction("shop"))]);
        using var client = plane.Connect();
        client.Send(await HelloOf("other.test", offered.Split(',', StringSplitOptions.RemoveEmptyEntries)));
        using var server = Accept(listeners[backend]);

        server.SendText("ready");
        client.Expect("ready");
    }

    [Fact]
    public void ALPN_parsing_stops_at_a_truncated_protocol_name()
    {
        var protocols = "\u0002h2\u0008http"u8;

        Assert.True(ClientHello.TryReadProtocol(ref protocols, out var first));
        Assert.Equal("h2", Encoding.ASCII.GetString(first));
        Assert.False(ClientHello.TryReadProtocol(ref protocols, out _));
    }

    [Fact]
    public void Client_that_waits_for_the_server_to_speak_goes_to_the_default_backend()
    {
        using var plane = new ProxyFixture(loops: 1);
        var listeners = NamedBackends(plane, TimeSpan.FromMilliseconds(50));
        using var client = plane.Connect();
        using var server = Accept(listeners["app"]);

        server.SendText("220 ready\r\n");
        client.Expect("220 ready\r\n");
    }

    [Fact]
    public async Task ClientHello_received_byte_by_byte_is_still_routed_by_SNI()
    {
        using var plane = new ProxyFixture(loops: 1);
        var listeners = NamedBackends(plane);
        var hello = await HelloOf("shop.example.org");
        using var client = plane.Connect();
        client.NoDelay = true;
        foreach (var each in hello)
            client.Send([each]);
        using var server = Accept(listeners["shop"]);

        Assert.Equal(hello, server.ReceiveExactly(hello.Length));
        Assert.Equal(PrefaceState.Complete, ClientHello.Read(hello, out var name, out _));
        Assert.Equal("shop.example.org", Encoding.ASCII.GetString(name));
        for (var length = 0; length < hello.Length; length++)
            Assert.Equal(PrefaceState.Incomplete, ClientHello.Read(hello.AsSpan(0, length), out _, out _));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(100)]
    public async Task ClientHello_in_several_records_is_routed_by_SNI_and_passed_on_unchanged(int recordLength)
    {
        using var plane = new ProxyFixture(loops: 1);
        var listeners = NamedBackends(plane);
        var hello = await HelloOf("shop.example.org");
        byte[] records = [.. hello[5..].Chunk(recordLength).SelectMany(part => (byte[])[22, 3, 1, 0, (byte)part.Length, .. part])];
        using var client = plane.Connect();
        client.Send(records);
        using var server = Accept(listeners["shop"]);

        Assert.Equal(records, server.ReceiveExactly(records.Length));
        var buffer = new byte[ClientHello.MaxJoinedLength];
        for (var length = 6; length < records.Length; length++)
        {
            var joined = ClientHello.JoinRecords(records.AsSpan(0, length), buffer);
            Assert.Equal(PrefaceState.Incomplete, ClientHello.Read(joined, out _, out _));
        }
    }

    [Fact]
    public void Servers_and_binds_may_be_IPv6()
    {
        using var plane = new ProxyFixture(loops: 2);
        using var listener = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.IPv6Loopback, 0));
        listener.Listen();
        plane.UseServers((IPEndPoint)listener.LocalEndPoint!);
        var bind = new IPEndPoint(IPAddress.IPv6Any, plane.Endpoint.Port);
        plane.Plane.OpenFrontend(plane.Frontend with { Binds = [plane.Endpoint, bind] });
        using var client = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        client.Connect(new IPEndPoint(IPAddress.IPv6Loopback, bind.Port));
        using var server = Accept(listener);

        client.SendText("six");
        server.Expect("six");
        Assert.Equal(client.LocalEndPoint, Assert.Single(plane.Plane.ListSessions(new SessionFilter(), 10)).Client);
    }

    /// <param name="timeout">How long to wait for a server name; null for <see cref="TestTimeout"/>.</param>
    private static Dictionary<string, Socket> NamedBackends(ProxyFixture plane, TimeSpan? timeout = null, HttpRule[]? rules = null)
    {
        var listeners = new[] { "app", "shop", "wild" }.ToDictionary(name => name, _ => plane.Listen());
        foreach ((var name, var listener) in listeners)
            plane.Plane.ReplacePool(Pool(0, listener) with { Name = name });
        plane.Plane.OpenFrontend(plane.Frontend with
        {
            ServerNames = [new ServerNameRule("shop.example.org", "shop"), new ServerNameRule("*.example.org", "wild")],
            InspectTimeout = timeout ?? TestTimeout,
            ConnectionRules = [.. rules ?? []],
        });
        return listeners;
    }

    private static async Task<byte[]> HelloOf(string name, params string[] protocols)
    {
        var recorder = new MemoryStream();
        using var tls = new SslStream(recorder);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = name,
            ApplicationProtocols = [.. protocols.Select(protocol => new SslApplicationProtocol(protocol))],
        };
        await Assert.ThrowsAnyAsync<Exception>(() => tls.AuthenticateAsClientAsync(options));
        var all = recorder.ToArray();
        return all[..(5 + (all[3] << 8) + all[4])];
    }
}
