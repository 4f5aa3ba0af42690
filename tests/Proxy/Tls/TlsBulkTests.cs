using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>Large bodies from a plain server to a TLS client, which pass through bulk buffers.</summary>
public sealed class TlsBulkTests : IDisposable
{
    // More than the kernel buffers for a client that does not read.
    private const int Size = 20_000_003;
    private const string NextResponse = "HTTP/1.1 204 No Content\r\nDate: now\r\n\r\n";

    private readonly TestCa _authority = new();
    private readonly ProxyFixture _plane;
    private readonly SslStream _client;
    private readonly Socket _server;
    private readonly byte[] _body = new byte[Size];

    public TlsBulkTests()
    {
        new Random(1).NextBytes(_body);
        var tls = new TlsBindSettings([_authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false);
        _plane = new ProxyFixture(loops: 1, http: new HttpSettings(), tls: tls);
        var listener = _plane.Listen();
        _plane.UseServers(listener);
        _client = _plane.ConnectTls(_authority);
        _client.SendText(HttpProxyFixture.Get);
        _server = Accept(listener);
        _server.Expect(HttpProxyFixture.Get);
    }

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
        _plane.Dispose();
        _authority.Dispose();
    }

    [Theory]
    [InlineData("Content-Length: 20000003\r\n\r\n", "")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n1312d03\r\n", "\r\n0\r\n\r\n")]
    public async Task Slow_client_gets_the_body_intact_and_both_connections_are_reused(string framing, string end)
    {
        var sending = SendUntilBlocked(framing);
        var received = new byte[Size];
        _client.ReadExactly(received);
        await sending;
        Assert.True(received.AsSpan().SequenceEqual(_body));
        _server.SendText(end);

        _client.SendText(HttpProxyFixture.Get);
        _server.Expect(HttpProxyFixture.Get);
        _server.SendText(NextResponse);
        _client.Expect(end + NextResponse);
        Assert.Equal((0, 0), _plane.Plane.GetHeldResources());
    }

    [Fact]
    public async Task Buffer_is_returned_when_the_client_disconnects_during_the_body()
    {
        var sending = SendUntilBlocked($"Content-Length: {Size}\r\n\r\n");

        _client.Dispose();

        WaitUntil(() => _plane.Plane.GetHeldResources() == (0, 0), "the buffer is returned");
        await sending;
    }

    private Task SendUntilBlocked(string framing)
    {
        _server.SendText($"HTTP/1.1 200 OK\r\nDate: now\r\n{framing}");
        _client.Expect($"HTTP/1.1 200 OK\r\nDate: now\r\n{framing}");
        var sending = DedicatedThread.Run(() => _server.Send(_body, SocketFlags.None, out _));
        WaitUntil(() => _plane.Plane.GetHeldResources().Buffers > 0, "the client's socket is full");
        return sending;
    }
}
