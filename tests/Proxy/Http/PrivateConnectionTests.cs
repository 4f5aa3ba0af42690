using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Server connections that identify their client are never shared. Also tests the client address in mode http.</summary>
public sealed class PrivateConnectionTests
{
    private const string Close = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok";

    private static readonly string[] StreamGet = [":method=GET", ":scheme=http", ":authority=a", ":path=/"];

    [Theory]
    [InlineData("HTTP/1.1 401 No\r\nWWW-Authenticate: NTLM\r\nContent-Length: 0\r\n\r\n")]
    [InlineData(
        "HTTP/1.1 401 No\r\nWWW-Authenticate: Basic realm=x\r\nwww-authenticate: negotiate TlRMTVNTUAAC\r\nContent-Length: 0\r\n\r\n")]
    [InlineData("HTTP/1.1 407 No\r\nProxy-Authenticate: Basic, NTLM\r\nContent-Length: 0\r\n\r\n")]
    public void NTLM_or_Negotiate_connection_is_not_shared(string challenge)
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { Reuse = HttpReuse.Always });
        (var client, var own) = plane.StartRequest();
        own.SendText(challenge);
        client.Expect(challenge);
        client.SendText(Get);
        own.Expect(Get);
        own.SendText(Ok);
        client.Expect(Ok);

        using (var otherClient = plane.Connect())
        {
            otherClient.SendText(Get);
            using var other = plane.Accept();
            other.Expect(Get);
            other.SendText(Close);
            otherClient.Expect(Ok);
        }

        Assert.Equal(0, own.Available);
        client.SendText("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");
        own.Expect("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");
        own.SendText(Ok);
        client.Expect(Ok);
        client.Dispose();
        own.ExpectReset();
        ProxyFixture.WaitUntil(() => plane.Plane.ReadCounters().Servers[0].Sessions == 0, "no session");
    }

    [Theory]
    [InlineData("Authorization: Negotiate YQ==")]
    [InlineData("proxy-authorization: ntlm YQ==")]
    public void Connection_that_carried_credentials_without_a_challenge_is_not_shared(string header)
    {
        using var plane = new HttpProxyFixture();
        (var client, var own) = plane.StartRequest($"GET / HTTP/1.1\r\nHost: a\r\n{header}\r\n\r\n");
        own.SendText(Ok);
        client.Expect(Ok);

        plane.CompleteRequest();
        client.SendText(Get);
        own.Expect(Get);
    }

    [Fact]
    public void Streams_of_one_client_share_its_authenticated_connection_until_the_client_closes()
    {
        using var plane = new HttpProxyFixture();
        var socket = plane.Connect();
        var client = new Http2TestPeer(socket);
        client.SendRequest(1, isEnd: true, [.. StreamGet, "authorization=NTLM YQ=="]);
        var own = plane.Accept();
        own.Expect("GET / HTTP/1.1\r\nHost: a\r\nauthorization: NTLM YQ==\r\n\r\n");
        own.SendText(Ok);
        plane.NextLogLine();

        plane.CompleteRequest();
        client.SendRequest(3, isEnd: true, StreamGet);
        own.Expect(Get);
        own.SendText(Ok);
        plane.NextLogLine();
        socket.Dispose();
        own.ExpectReset();
    }

    [Fact]
    public void Credentials_for_an_HTTP2_server_get_a_connection_that_only_their_client_uses()
    {
        using var call = new Http2Call();
        var client = call.Plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nAuthorization: Negotiate YQ==\r\n\r\n");
        var own = Http2TestPeer.ForServer(call.Plane.Accept());
        Assert.Contains("Negotiate", own.Next());
        own.SendHeaders(1, isEnd: true, ":status=204");
        call.Plane.NextLogLine();

        call.Open(3);
        client.SendText(Get);
        Assert.StartsWith("HEADERS 3 ", own.Next());
    }

    [Fact]
    public void NTLM_client_stays_on_its_server()
    {
        using var plane = new HttpProxyFixture(servers: 2);
        using var client = plane.Connect();
        client.SendText(Get);
        ProxyFixture.WaitUntil(() => plane.Listeners.Any(each => each.Poll(0, SelectMode.SelectRead)), "a connection");
        using var own = ProxyFixture.Accept(plane.Listeners.First(each => each.Poll(0, SelectMode.SelectRead)));
        const string challenge = "HTTP/1.1 401 No\r\nWWW-Authenticate: NTLM\r\nContent-Length: 0\r\n\r\n";
        own.Expect(Get);
        own.SendText(challenge);
        client.Expect(challenge);
        for (var i = 0; i < 4; i++)
        {
            client.SendText(Get);
            own.Expect(Get);
            own.SendText(Ok);
            client.Expect(Ok);
        }
    }

    [Fact]
    public void Basic_authentication_keeps_the_connection_shared()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        const string challenge = "HTTP/1.1 401 No\r\nWWW-Authenticate: Basic realm=\"NTLM\"\r\nContent-Length: 0\r\n\r\n";
        server.SendText(challenge);
        client.Expect(challenge);

        using var next = plane.Connect();
        next.SendText(Get);
        server.Expect(Get);
    }

    [Fact]
    public void NTLM_connection_closed_by_the_server_is_replaced_by_a_new_connection()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        using (var own = plane.Accept())
        {
            const string challenge = "HTTP/1.1 401 No\r\nWWW-Authenticate: NTLM\r\nContent-Length: 0\r\n\r\n";
            own.Expect(Get);
            own.SendText(challenge);
            client.Expect(challenge);
        }

        for (var i = 0; i < 2; i++)
        {
            client.SendText("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");
            using var fresh = plane.Accept();
            fresh.Expect("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");
            fresh.SendText(Close);
            client.Expect(Ok);
        }
    }

    [Fact]
    public void With_send_proxy_each_client_gets_its_own_server_connection_and_one_PROXY_header()
    {
        using var plane = new HttpProxyFixture();
        var pool = ProxyFixture.Pool(0, plane.Listeners);
        plane.Plane.ReplacePool(pool with
        {
            Servers = [pool.Servers[0] with { SendProxy = ProxyHeader.Version1 }],
            Http = new HttpPoolSettings { Reuse = HttpReuse.Always },
        });
        for (var i = 0; i < 2; i++)
        {
            using var client = plane.Connect();
            client.SendText(Get);
            using var server = plane.Accept();
            server.Expect($"PROXY TCP4 127.0.0.1 127.0.0.1 {Port(client.LocalEndPoint)} {Port(client.RemoteEndPoint)}\r\n{Get}");
            server.SendText(Ok);
            client.Expect(Ok);
            client.SendText(Get);
            server.Expect(Get);
            server.SendText(Ok);
            client.Expect(Ok);
            client.Dispose();
            server.ExpectReset();
        }
    }

    [Fact]
    public void PROXY_header_sets_the_client_address()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { ForwardedFor = true });
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true });
        var pool = ProxyFixture.Pool(0, plane.Listeners);
        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[0] with { SendProxy = ProxyHeader.Version1 }] });
        using var client = plane.Connect();
        // Send the header in two parts, with the request directly after it.
        client.NoDelay = true;
        client.SendText("PROXY TCP4 192.0.2.");
        client.SendText("7 198.51.100.1 1111 443\r\n" + Get);
        using var server = plane.Accept();

        server.Expect("PROXY TCP4 192.0.2.7 198.51.100.1 1111 443\r\n"
            + "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 192.0.2.7\r\nX-Forwarded-Proto: http\r\n\r\n");
        Assert.Equal("192.0.2.7:1111", Assert.Single(plane.Plane.ListSessions(new SessionFilter(), 10)).Client.ToString());
    }

    [Fact]
    public void Client_without_the_required_PROXY_header_is_reset()
    {
        using var plane = new HttpProxyFixture();
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true });
        using var client = plane.Connect();
        client.SendText(Get);
        client.ExpectReset();
        plane.AssertOutcome(SessionOutcome.BadHeader);
    }

    // The server's address changes during a request. That connection must not carry the next request to the old address.
    [Fact]
    public void Connection_to_a_former_address_of_a_server_is_not_used_again()
    {
        using var plane = new HttpProxyFixture(servers: 2);
        plane.Plane.ReplacePool(ProxyFixture.Pool(0, plane.Listeners[0]));
        (var client, var former) = plane.StartRequest();
        plane.Plane.ReplacePool(ProxyFixture.Pool(0, plane.Listeners[1]));
        plane.Plane.RunOnEveryLoop((_, _) => { });
        former.SendText(Ok);
        client.Expect(Ok);

        client.SendText(Get);
        using var current = ProxyFixture.Accept(plane.Listeners[1]);
        current.Expect(Get);
    }

    private static int Port(System.Net.EndPoint? endpoint) => ((System.Net.IPEndPoint)endpoint!).Port;
}
