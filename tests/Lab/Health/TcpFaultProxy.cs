using System.Net;
using System.Net.Sockets;

namespace HaActors.Lab.Tests.Health;

/// <summary>A fault-injecting proxy for TCP connections.</summary>
internal sealed class TcpFaultProxy : IFaultProxy
{
    private static readonly byte[] Garbage = [0x7f, 0x01, .. "garbage without end "u8, 0xff, 0x0d, 0x0a];

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _service;
    private readonly CancellationTokenSource _closed = new();

    public TcpFaultProxy(int service)
    {
        _service = service;
        _listener.Start();
        _ = AcceptAsync();
    }

    public FaultMode Mode { get; set; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _closed.Cancel();
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ForwardAsync(await _listener.AcceptTcpClientAsync(_closed.Token));
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // Closed.
        }
    }

    private async Task ForwardAsync(TcpClient client)
    {
        using var _ = client;
        try
        {
            if (Mode == FaultMode.Refusing)
            {
                // Wait until the handshake is complete. An earlier reset would look like a refused connection.
                await Task.Delay(50, _closed.Token);
                client.LingerState = new LingerOption(enable: true, seconds: 0);
                return;
            }

            if (Mode == FaultMode.Wrong)
            {
                await client.GetStream().WriteAsync(Garbage, _closed.Token);
                client.Client.Shutdown(SocketShutdown.Send);
                await client.GetStream().CopyToAsync(Stream.Null, _closed.Token);
                return;
            }

            using var server = new TcpClient();
            await server.ConnectAsync(IPAddress.Loopback, _service, _closed.Token);
            var up = client.GetStream().CopyToAsync(server.GetStream(), _closed.Token);
            await Task.WhenAny(up, CopyToClientAsync(server.GetStream(), client.GetStream()));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or SocketException)
        {
            // One side has disconnected.
        }
    }

    private async Task CopyToClientAsync(NetworkStream from, NetworkStream to)
    {
        var slow = Mode == FaultMode.Slow;
        var buffer = new byte[slow ? 1 : 64 * 1024];
        for (int got; (got = await from.ReadAsync(buffer, _closed.Token)) > 0;)
        {
            if (slow)
                await Task.Delay(TimeSpan.FromSeconds(1), _closed.Token);
            await to.WriteAsync(buffer.AsMemory(0, got), _closed.Token);
        }
    }
}
