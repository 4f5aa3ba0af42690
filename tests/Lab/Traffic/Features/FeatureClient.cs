using System.Net;

namespace HaActors.Lab.Tests.Traffic.Features;

/// <summary>What a client speaks.</summary>
public enum Protocol
{
    Http1,
    Http2,
    Grpc,
    WebSocket,
    WebSocketOverHttp2,
    Events,
    EventsOverHttp2,
}

/// <summary>One client with its connection pool. It adds headers to the requests of any protocol and records the response heads.</summary>
internal sealed class FeatureClient(Protocol protocol, IPEndPoint proxy, FeatureServers servers)
    : DelegatingHandler(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
{
    public Dictionary<string, string> Headers { get; } = [];

    /// <summary>Of the latest response.</summary>
    public HttpStatusCode Status { get; private set; }

    private Dictionary<string, string> ResponseHeaders { get; set; } = [];

    /// <summary>A header of the latest response; empty if it has none.</summary>
    public string this[string header] => ResponseHeaders.GetValueOrDefault(header, "");

    /// <summary>Starts a call and verifies that a message passes.</summary>
    public async Task<Call> OpenAsync()
    {
        var version = protocol is Protocol.Http1 or Protocol.WebSocket or Protocol.Events ? HttpVersion.Version11 : HttpVersion.Version20;
        var call = protocol switch
        {
            Protocol.Grpc => new GrpcCall(this, proxy),
            Protocol.WebSocket or Protocol.WebSocketOverHttp2 => await WebSocketCall.OpenAsync(this, proxy, version),
            _ => await ResponseCall.OpenAsync(this, proxy, version, servers, isEventStream: protocol >= Protocol.Events),
        };
        await call.PassAsync("first");
        return call;
    }

    /// <summary>Makes a whole call.</summary>
    public async Task CallAsync()
    {
        using var call = await OpenAsync();
        await call.FinishAsync();
    }

    public async Task AssertRefusedAsync(HttpStatusCode expected)
    {
        if (protocol == Protocol.Grpc)
        {
            // Sends no message. A write to a refused stream can fail and cancel the call before the client has seen the status.
            using var call = new GrpcCall(this, proxy);
            await Assert.ThrowsAnyAsync<Exception>(call.ReceiveAsync);
        }
        else
        {
            await Assert.ThrowsAnyAsync<Exception>(OpenAsync);
        }

        Assert.Equal(expected, Status);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        foreach (var (name, value) in Headers)
            request.Headers.Add(name, value);
        var response = await base.SendAsync(request, cancellationToken);
        Status = response.StatusCode;
        ResponseHeaders = response.Headers.Concat(response.Content.Headers)
            .ToDictionary(header => header.Key, header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase);
        return response;
    }
}
