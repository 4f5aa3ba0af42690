using HaActors.Net.Model;
using HaActors.Proxy.Tests.Http;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>A gRPC call on stream 1 between an HTTP/2 client and an HTTP/2 server, both played by the test.</summary>
internal sealed class Http2Call : IDisposable
{
    public static readonly HttpPoolSettings Pool = new() { UsesHttp2 = true };

    public static readonly string[] Request =
        [":method=POST", ":scheme=http", ":authority=a", ":path=/s/m", "content-type=application/grpc"];

    /// <param name="isEnd">The request has no body.</param>
    public Http2Call(bool isEnd = false, TrafficTimeouts? timeouts = null, int bufferSize = NodeSettings.MinBufferSize)
    {
        // The call stays open while a test runs thousands of others.
        timeouts ??= new TrafficTimeouts(ProxyFixture.TestTimeout, TimeSpan.FromHours(1), TimeSpan.FromHours(1));
        Plane = new HttpProxyFixture(pool: Pool, timeouts: timeouts, bufferSize: bufferSize);
        Client = new Http2TestPeer(Plane.Connect());
        Client.SendRequest(1, isEnd, Request);
        Server = Http2TestPeer.ForServer(Plane.Accept());
        Assert.StartsWith("HEADERS 1 ", Server.Next());
    }

    public HttpProxyFixture Plane { get; }

    public Http2TestPeer Client { get; }

    public Http2TestPeer Server { get; }

    /// <summary>Begins another call, with the same stream ID on both sides.</summary>
    public void Open(int stream)
    {
        Client.SendRequest(stream, isEnd: false, Request);
        Assert.StartsWith($"HEADERS {stream} ", Server.Next());
    }

    /// <summary>Passes a response head from the server to the client.</summary>
    public void Respond(int stream = 1, params string[] fields)
    {
        Server.SendHeaders(stream, isEnd: false, [":status=200", .. fields]);
        Client.Expect(string.Join(' ', [$"HEADERS {stream} :status=200", .. fields]));
    }

    public void Dispose() => Plane.Dispose();
}
