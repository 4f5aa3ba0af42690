using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>Clients that connect and never send anything. The kernel keeps retrying connections that are not yet accepted.</summary>
public sealed class IdleClients : IDisposable
{
    // The number of connections opened at a time. The accept queue holds only 4096 (net.core.somaxconn), so they must not all arrive
    // together.
    private const int Batch = 50;

    private readonly List<Socket> _clients = [];

    private IdleClients()
    {
    }

    public static IdleClients Start(string host, string address, int port, int clients)
    {
        var idleClients = new IdleClients();
        var target = new IPEndPoint(IPAddress.Parse(address), port);
        NamespaceThread.Start(host, () =>
        {
            while (idleClients._clients.Count < clients)
            {
                idleClients.AddClient(target);
                if (idleClients._clients.Count % Batch == 0)
                    Thread.Sleep(10);
            }
        }).Join();
        return idleClients;
    }

    /// <summary>Closes all connections.</summary>
    public void Dispose() => _clients.ForEach(client => client.Dispose());

    private void AddClient(IPEndPoint target)
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        _clients.Add(client);
        try
        {
            client.Connect(target);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The kernel completes the connection in the background.
        }
    }
}
