using System.Net;
using System.Net.Sockets;

namespace HaActors.Lab.Overload;

/// <summary>A server that sends the same bytes to every connection and never reads.</summary>
internal sealed class StalledServer : IDisposable
{
    private const int AcceptsPerCleanup = 500;

    private readonly Socket _listener = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly Thread _thread;

    /// <summary>Listens in the network namespace of the calling thread.</summary>
    public StalledServer(int port, byte[] response)
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        _listener.Listen();
        _thread = new Thread(() => Serve(response)) { IsBackground = true };
        _thread.Start();
    }

    public void Dispose()
    {
        _listener.Dispose();
        _thread.Join();
    }

    private void Serve(byte[] response)
    {
        List<Socket> connections = [];
        try
        {
            for (var accepted = 1; ; accepted++)
            {
                connections.Add(_listener.Accept());
                _ = connections[^1].SendAsync(response).ContinueWith(task => task.Exception, TaskScheduler.Default);
                if (accepted % AcceptsPerCleanup == 0)
                    connections.RemoveAll(TryCloseIfReset);
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }

    private static bool TryCloseIfReset(Socket connection)
    {
        if (connection.Connected && !connection.Poll(0, SelectMode.SelectError))
            return false;
        connection.Dispose();
        return true;
    }
}
