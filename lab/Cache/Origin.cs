using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Cache;

/// <summary>A web server that counts the requests for each path. Every page has its count as the body.</summary>
/// <remarks>Pages below /short/ are fresh for one second, /private is not to be shared, and all others are fresh for an hour.</remarks>
internal sealed class Origin(string host, int port) : IDisposable
{
    /// <summary>The response for this path waits for <see cref="ReleaseSlowPage"/>.</summary>
    public const string SlowPath = "/slow";

    private readonly ConcurrentDictionary<string, int> _requests = [];
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Socket? _listener;

    public int CountRequests(string path) => _requests.GetValueOrDefault(path);

    public void ReleaseSlowPage() => _released.TrySetResult();

    public void Start()
    {
        NamespaceThread.Start(host, () => _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)).Join();
        _listener!.Bind(new IPEndPoint(IPAddress.Any, port));
        _listener.Listen(2048);
        _ = AcceptAsync(_listener);
    }

    /// <summary>Refuses connections until the next <see cref="Start"/>.</summary>
    public void Stop() => _listener?.Dispose();

    public void Dispose()
    {
        Stop();
        ReleaseSlowPage();
    }

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
                _ = ServeAsync(await listener.AcceptAsync().ConfigureAwait(false));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The server has stopped.
        }
    }

    private async Task ServeAsync(Socket client)
    {
        using var stream = new NetworkStream(client, ownsSocket: true);
        using var reader = new StreamReader(stream);
        try
        {
            var line = await reader.ReadLineAsync().ConfigureAwait(false);
            if (line?.Split(' ') is not [_, var path, _])
                return;
            while (!string.IsNullOrEmpty(line))
                line = await reader.ReadLineAsync().ConfigureAwait(false);
            var body = $"{_requests.AddOrUpdate(path, 1, (_, count) => count + 1)}";
            if (path == SlowPath)
                await _released.Task.ConfigureAwait(false);
            var head = $"HTTP/1.1 200 OK\r\nCache-Control: {CacheControlOf(path)}\r\nContent-Length: {body.Length}\r\nConnection: close";
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"{head}\r\n\r\n{body}")).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The client is gone.
        }
    }

    private static string CacheControlOf(string path) => path switch
    {
        "/private" => "private",
        _ when path.StartsWith("/short/", StringComparison.Ordinal) => "max-age=1",
        _ => "max-age=3600",
    };
}
