using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Import.Samples;

/// <summary>A request for an <see cref="AccessSetup"/>, on a connection of its own.</summary>
internal sealed record AccessRequest
{
    /// <summary>The header that response rules set.</summary>
    public const string Marker = "Access-Control-Allow-Origin";

    public string Peer { get; init; } = "127.0.0.1";

    /// <summary>The address in a PROXY header; null to send none.</summary>
    public string? Claimed { get; init; }

    public string Host { get; init; } = "a.test";

    public string Path { get; init; } = "/";

    /// <summary>USER:PASSWORD, or null.</summary>
    public string? Login { get; init; }

    public bool IsAbsolute { get; init; }

    public bool IsHttp2 { get; init; }

    /// <summary>Returns the status, whether the response has the marker, and whether a server has sent it.</summary>
    public string Send(string address, int port)
    {
        // The socket belongs to the namespace of this thread.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(Peer), 0));
        try
        {
            socket.Connect(IPAddress.Parse(address), port);
            if (Claimed is not null)
                socket.Send(Encoding.ASCII.GetBytes($"PROXY TCP4 {Claimed} {address} 40000 {port}\r\n"));
            return IsAbsolute ? ExchangeAbsolute(socket) : ExchangeAsync(socket).GetAwaiter().GetResult();
        }
        catch (Exception error) when (error is HttpRequestException or SocketException or IOException)
        {
            return "refused";
        }
    }

    private string ExchangeAbsolute(Socket socket)
    {
        socket.ReceiveTimeout = (int)Poll.DefaultTimeout.TotalMilliseconds;
        socket.Send(Encoding.ASCII.GetBytes($"GET http://{Host}{Path} HTTP/1.1\r\nHost: {Host}\r\nConnection: close\r\n\r\n"));
        using var reader = new StreamReader(new NetworkStream(socket));
        return reader.ReadLine()?.Split(' ')[1] ?? "refused";
    }

    private async Task<string> ExchangeAsync(Socket socket)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => new(new NetworkStream(socket)) };
        using var client = new HttpClient(handler) { Timeout = Poll.DefaultTimeout };
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://a.test{Path}");
        request.Version = IsHttp2 ? HttpVersion.Version20 : HttpVersion.Version11;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        request.Headers.Host = Host;
        if (Login is not null)
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(Login)));
        using var response = await client.SendAsync(request);
        var isFromServer = (await response.Content.ReadAsStringAsync()).StartsWith($"{SampleSetup.FirstServer}", StringComparison.Ordinal);
        return $"{(int)response.StatusCode}, marked: {response.Headers.Contains(Marker)}, from the server: {isFromServer}";
    }
}
