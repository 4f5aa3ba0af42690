using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>Tests single writes that span more than one TLS record (at most 16384 bytes each).</summary>
public sealed class TlsRecordTests : IDisposable
{
    private static readonly string Body = new('x', 20_000);

    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    [Fact]
    public void Consecutive_large_responses_with_an_added_header_arrive_intact()
    {
        var rule = new HttpRule(null, new SetHeaderAction("Strict-Transport-Security", "max-age=31536000"));
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings { ResponseRules = [rule] }, tls: BindSettings());
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.ConnectTls(_authority);
        Socket? server = null;
        for (var i = 0; i < 3; i++)
        {
            client.SendText("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            server ??= Accept(listener);
            server.Expect("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            server.SendText($"HTTP/1.1 200 OK\r\nDate: now\r\nContent-Length: {Body.Length}\r\n\r\n{Body}");
            client.Expect(
                $"HTTP/1.1 200 OK\r\nDate: now\r\nContent-Length: {Body.Length}\r\nStrict-Transport-Security: "
                + $"max-age=31536000\r\n\r\n{Body}");
        }

        server!.Dispose();
    }

    [Fact]
    public async Task Consecutive_large_requests_with_forwarding_headers_arrive_intact()
    {
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings { ForwardedFor = true });
        var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(0, listener) with { Tls = new TlsServerSettings(null, true, _authority.CaFile) });
        using var client = plane.Connect();
        var head = $"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {Body.Length}\r\n";
        client.SendText($"{head}\r\n{Body}");
        await using var server = new SslStream(new NetworkStream(Accept(listener), ownsSocket: true));
        using var certificate = _authority.ForClient();
        server.AuthenticateAsServer(certificate);
        for (var i = 0; i < 3; i++)
        {
            server.Expect($"{head}X-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\n\r\n{Body}");
            server.SendText("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
            client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
            client.SendText($"{head}\r\n{Body}");
        }
    }

    // The proxy reads both records from the socket at once, so no event announces the second one.
    [Fact]
    public void Records_that_arrive_in_one_packet_are_all_forwarded()
    {
        const int levelTcp = 6, cork = 3;   // SOL_TCP, TCP_CORK
        using var plane = new ProxyFixture(loops: 1, tls: BindSettings());
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var socket = plane.Connect();
        using var client = socket.StartTls(_authority);
        client.SendText("hello");
        using var server = Accept(listener);
        server.Expect("hello");

        socket.SetRawSocketOption(levelTcp, cork, BitConverter.GetBytes(1));
        client.SendText("one");
        client.SendText("two");
        socket.SetRawSocketOption(levelTcp, cork, BitConverter.GetBytes(0));

        server.Expect("onetwo");
    }

    // Small devices ask for small records (RFC 6066 section 4).
    [Fact]
    public void Client_with_a_small_max_fragment_length_gets_all_data()
    {
        using var plane = new ProxyFixture(loops: 1, tls: BindSettings());
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = OpenSslClient.Connect(plane, "-quiet -maxfraglen 512");
        using (var server = Accept(listener))
        {
            for (var i = 0; i < 10; i++)
                server.SendText(Body);
        }

        Assert.Equal(10 * Body.Length, client.StandardOutput.ReadToEnd().Length);
        client.WaitForExit();
    }

    private TlsBindSettings BindSettings() => new([_authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false);
}
