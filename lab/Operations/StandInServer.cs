using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>An HTTP/1.1 server on the watcher that a scenario can stop, start and make fail.</summary>
/// <param name="onPost">Receives the body of each POST that gets status 200.</param>
internal sealed class StandInServer(string endpoint, Action<string>? onPost = null) : IDisposable
{
    private const string LengthHeader = "Content-Length:";

    private readonly ConcurrentDictionary<Socket, bool> _clients = [];
    private Socket? _listener;
    private volatile int _status = 200;

    public string Endpoint => endpoint;

    /// <summary>The status code of all responses.</summary>
    public int Status
    {
        get => _status;
        set => _status = value;
    }

    public void Start()
    {
        NamespaceThread.Start(LabSite.Watcher, () =>
        {
            _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            _listener.Bind(IPEndPoint.Parse(endpoint));
            _listener.Listen(512);
        }).Join();
        _ = AcceptAsync(_listener!);
    }

    /// <summary>Closes the port and all connections, as the end of a process does.</summary>
    public void Stop()
    {
        _listener?.Dispose();
        foreach (var client in _clients.Keys)
            client.Dispose();
    }

    public void Dispose() => Stop();

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
                _ = ServeAsync(await listener.AcceptAsync());
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The server has stopped.
        }
    }

    private async Task ServeAsync(Socket client)
    {
        _clients[client] = true;
        try
        {
            // Latin-1 has one character for each byte, so the length of a body counts characters.
            using var reader = new StreamReader(new NetworkStream(client, ownsSocket: true), Encoding.Latin1);
            while (await ReadBodyAsync(reader) is { } body)
            {
                var status = Status;
                if (status == 200 && body.Length > 0)
                    onPost?.Invoke(body);
                await client.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} -\r\n{LengthHeader} 3\r\n\r\nok\n"));
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
        {
            // The client has left, or the server has stopped.
        }

        _clients.TryRemove(client, out _);
    }

    /// <summary>Reads one request. Returns null if the client has closed the connection.</summary>
    private static async Task<string?> ReadBodyAsync(StreamReader reader)
    {
        var length = 0;
        string? line;
        while ((line = await reader.ReadLineAsync()) is { Length: > 0 })
        {
            if (line.StartsWith(LengthHeader, StringComparison.OrdinalIgnoreCase))
                length = int.Parse(line[LengthHeader.Length..]);
        }

        var body = new char[length];
        if (length > 0)
            await reader.ReadBlockAsync(body);
        return line is null ? null : new string(body);
    }
}
