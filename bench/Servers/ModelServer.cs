using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Bench.Servers;

/// <summary>
/// An application server with a fixed number of workers. A page takes 60 ms of a worker, <c>/health</c> needs a free worker,
/// <c>/report</c> takes 7 s, <c>/broken</c> always fails, and <c>/crash</c> ends the server. Start it on a thread in the benchmark's
/// network namespace.
/// </summary>
/// <param name="runs">How often each numbered request has arrived, by method and target.</param>
internal sealed class ModelServer(IPEndPoint endpoint, ConcurrentDictionary<string, int> runs)
{
    // The value is true while the connection has a request in progress.
    private readonly ConcurrentDictionary<Socket, bool> _connections = [];
    private volatile Socket? _listener;

    public IPEndPoint Endpoint => endpoint;

    public bool IsRunning => _listener is not null;

    public SemaphoreSlim Workers { get; set; } = new(16);

    public TimeSpan PageTime { get; set; } = TimeSpan.FromMilliseconds(60);

    /// <summary>The share of pages that fail.</summary>
    public double ErrorShare { get; set; }

    public int HealthStatus { get; set; } = 200;

    /// <summary>Selects the targets that never get a response. Connections still open, as they do to a frozen process.</summary>
    public Func<string, bool> Hangs { get; set; } = _ => false;

    public void Start()
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(endpoint);
        listener.Listen(512);
        _listener = listener;
        _ = AcceptAsync(listener);
    }

    /// <param name="isGraceful">True to finish the requests in progress.</param>
    public void Stop(bool isGraceful)
    {
        Interlocked.Exchange(ref _listener, null)?.Dispose();
        foreach (var (connection, isBusy) in _connections)
        {
            if (!isGraceful || !isBusy)
                connection.Dispose();
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
                _ = ServeAsync(await listener.AcceptAsync().ConfigureAwait(false));
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The server has stopped.
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        try
        {
            var keepsAlive = true;
            while (keepsAlive)
            {
                _connections[connection] = false;
                if (await HttpHead.ReadAsync(connection, CancellationToken.None).ConfigureAwait(false) is not { } head)
                    return;
                _connections[connection] = true;
                var line = head.Split(' ', 3);
                if (line[1].Contains("?n=", StringComparison.Ordinal))
                    runs.AddOrUpdate($"{line[0]} {line[1]}", 1, (_, count) => count + 1);
                if (Hangs(line[1]))
                    continue;
                var status = await WorkAsync(line[1]).ConfigureAwait(false);
                keepsAlive = IsRunning && line[2].StartsWith("HTTP/1.1", StringComparison.Ordinal)
                    && !head.Contains("connection: close", StringComparison.OrdinalIgnoreCase);
                var close = keepsAlive ? "" : "Connection: close\r\n";
                var response = $"HTTP/1.1 {status} -\r\nX-Server: {endpoint}\r\nContent-Length: 0\r\n{close}\r\n";
                await connection.SendAsync(Encoding.ASCII.GetBytes(response)).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The proxy has given up, or the server has stopped.
        }
        finally
        {
            _connections.TryRemove(connection, out _);
            connection.Dispose();
        }
    }

    private async Task<int> WorkAsync(string target)
    {
        var workers = Workers;
        await workers.WaitAsync().ConfigureAwait(false);
        try
        {
            if (target == "/crash")
                Stop(isGraceful: false);
            if (target == "/health")
                return HealthStatus;
            if (target == "/broken" || Random.Shared.NextDouble() < ErrorShare)
                return 500;
            var time = target.StartsWith("/report", StringComparison.Ordinal) ? TimeSpan.FromSeconds(7) : PageTime;
            await Task.Delay(time).ConfigureAwait(false);
            return 200;
        }
        finally
        {
            workers.Release();
        }
    }
}

/// <summary>Reads messages that have no body.</summary>
internal static class HttpHead
{
    /// <summary>Returns null if the peer closes first.</summary>
    public static async Task<string?> ReadAsync(Socket socket, CancellationToken cancellation)
    {
        var buffer = new byte[4096];
        var length = 0;
        while (buffer.AsSpan(0, length).IndexOf("\r\n\r\n"u8) < 0)
        {
            var received = await socket.ReceiveAsync(buffer.AsMemory(length), cancellation).ConfigureAwait(false);
            if (received == 0)
                return null;
            length += received;
        }

        return Encoding.ASCII.GetString(buffer, 0, length);
    }
}
