using HaActors.Net.Model;
using HaActors.Net.Tests.Proxy.Http;

namespace HaActors.Net.Tests.Proxy.Http2;

/// <summary>A gRPC call on stream 1 between an HTTP/2 client and an HTTP/2 server, both played by the test.</summary>
internal sealed class Http2Call : IDisposable
{
    public static readonly HttpPoolSettings Pool = new() { SpeaksHttp2 = true };

    public static readonly string[] Request =
        [":method=POST", ":scheme=http", ":authority=a", ":path=/s/m", "content-type=application/grpc"];

    /// <param name="isEnd">The request has no body.</param>
    public Http2Call(bool isEnd = false, TrafficTimeouts? timeouts = null, int bufferSize = NodeSettings.LeastBufferSize)
    {
        // The call stays open while a test runs thousands of others.
        timeouts ??= new TrafficTimeouts(LoopbackPlane.Patience, TimeSpan.FromHours(1), TimeSpan.FromHours(1));
        Plane = new HttpPlane(pool: Pool, timeouts: timeouts, bufferSize: bufferSize);
        Client = new FrameClient(Plane.Connect());
        Client.Ask(1, isEnd, Request);
        Server = FrameClient.Of(Plane.Accept());
        Assert.StartsWith("HEADERS 1 ", Server.Next());
    }

    public HttpPlane Plane { get; }

    public FrameClient Client { get; }

    public FrameClient Server { get; }

    /// <summary>Begins another call, with the same stream ID on both sides.</summary>
    public void Open(int stream)
    {
        Client.Ask(stream, isEnd: false, Request);
        Assert.StartsWith($"HEADERS {stream} ", Server.Next());
    }

    /// <summary>Passes a response head from the server to the client.</summary>
    public void Respond(int stream = 1, params string[] fields)
    {
        Server.SendHeaders(stream, isEnd: false, [":status=200", .. fields]);
        Client.Hears(string.Join(' ', [$"HEADERS {stream} :status=200", .. fields]));
    }

    public void Dispose() => Plane.Dispose();
}
