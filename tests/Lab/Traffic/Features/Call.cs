using System.IO.Compression;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Threading.Channels;
using Grpc.Core;
using Grpc.Net.Client;

namespace HaActors.Lab.Tests.Traffic.Features;

/// <summary>A request of any protocol that stays open until the test finishes it.</summary>
internal abstract class Call : IDisposable
{
    /// <summary>Verifies that a message reaches the client while the call is open.</summary>
    public abstract Task PassAsync(string message);

    /// <summary>Ends the call and verifies that it ends as its protocol requires.</summary>
    public abstract Task FinishAsync();

    public abstract void Dispose();
}

/// <summary>A POST with a streamed response, or server-sent events.</summary>
internal sealed class ResponseCall(HttpResponseMessage response, StreamReader body, ChannelWriter<string> feed) : Call
{
    public static async Task<Call> OpenAsync(
        FeatureClient client, IPEndPoint proxy, Version version, FeatureServers servers, bool isEventStream)
    {
        var (id, upload) = ($"{Guid.NewGuid()}", isEventStream ? "" : new string('u', 40_000));
        // Trailers beyond 2 kB pass only between HTTP/2 peers.
        var url = $"http://{proxy}/feed/{id}/{(version == HttpVersion.Version20 ? 3000 : 30)}";
        using var request = new HttpRequestMessage(isEventStream ? HttpMethod.Get : HttpMethod.Post, url)
        {
            Version = version,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = isEventStream ? null : new StringContent(upload),
            Headers = { { "Accept", isEventStream ? "text/event-stream" : "text/plain" } },
        };
        using var invoker = new HttpMessageInvoker(client, disposeHandler: false);
        var response = (await invoker.SendAsync(request, default)).EnsureSuccessStatusCode();
        var stream = await response.Content.ReadAsStreamAsync();
        var body = new StreamReader(response.Content.Headers.ContentEncoding.SingleOrDefault() switch
        {
            "gzip" => new GZipStream(stream, CompressionMode.Decompress),
            "br" => new BrotliStream(stream, CompressionMode.Decompress),
            _ => stream,
        });
        Assert.Equal(upload, await body.ReadLineAsync());
        return new ResponseCall(response, body, servers.Feed(id).Writer);
    }

    public override async Task PassAsync(string message)
    {
        await feed.WriteAsync($"data: {message}");
        Assert.Equal($"data: {message}", await body.ReadLineAsync());
    }

    public override async Task FinishAsync()
    {
        feed.Complete();
        Assert.Equal("", await body.ReadToEndAsync());
        // A decompressor may stop at the end of its format, before the end of the response.
        await (await response.Content.ReadAsStreamAsync()).CopyToAsync(Stream.Null);
        if (response.Headers.TryGetValues("X-End-Length", out var length))
            Assert.Equal(length.Single(), $"{response.TrailingHeaders.GetValues("X-End").Single().Length}");
    }

    public override void Dispose() => body.Dispose();
}

/// <summary>A WebSocket whose messages the server echoes.</summary>
internal sealed class WebSocketCall(ClientWebSocket socket) : Call
{
    public static async Task<Call> OpenAsync(FeatureClient client, IPEndPoint proxy, Version version)
    {
        var socket = new ClientWebSocket { Options = { HttpVersion = version, HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact } };
        using var invoker = new HttpMessageInvoker(client, disposeHandler: false);
        await socket.ConnectAsync(new Uri($"ws://{proxy}/socket"), invoker, default);
        return new WebSocketCall(socket);
    }

    public override async Task PassAsync(string message)
    {
        await socket.SendAsync(Encoding.ASCII.GetBytes(message), WebSocketMessageType.Text, endOfMessage: true, default);
        var echo = new MemoryStream();
        await WebSocketStream.CreateReadableMessageStream(socket).CopyToAsync(echo);
        Assert.Equal(message, Encoding.ASCII.GetString(echo.ToArray()));
    }

    public override async Task FinishAsync()
    {
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "", default);
        Assert.Equal("bye", socket.CloseStatusDescription);
    }

    public override void Dispose() => socket.Dispose();
}

/// <summary>A bidirectional gRPC stream.</summary>
internal sealed class GrpcCall : Call
{
    private readonly GrpcChannel _channel;
    private readonly AsyncDuplexStreamingCall<string, string> _call;

    public GrpcCall(FeatureClient client, IPEndPoint proxy)
    {
        // With a handler in place of a client, the channel would open connections of its own.
        var options = new GrpcChannelOptions { HttpClient = new HttpClient(client, disposeHandler: false) };
        _channel = GrpcChannel.ForAddress($"http://{proxy}", options);
        _call = _channel.CreateCallInvoker().AsyncDuplexStreamingCall(TextService.Both, null, default);
    }

    public override async Task PassAsync(string message)
    {
        await _call.RequestStream.WriteAsync(message);
        Assert.Equal($"re:{message}", await ReceiveAsync());
    }

    public async Task<string> ReceiveAsync()
    {
        Assert.True(await _call.ResponseStream.MoveNext(default));
        return _call.ResponseStream.Current;
    }

    public override async Task FinishAsync()
    {
        await _call.RequestStream.CompleteAsync();
        Assert.False(await _call.ResponseStream.MoveNext(default));
        Assert.Equal(StatusCode.OK, _call.GetStatus().StatusCode);
    }

    public override void Dispose()
    {
        _call.Dispose();
        _channel.Dispose();
    }
}
