using System.Net;
using System.Net.Sockets;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends;

/// <summary>A server with a full accept queue, so the kernel ignores further handshakes.</summary>
internal sealed class FullServer : IDisposable
{
    private readonly Socket _holder = new(SocketType.Stream, ProtocolType.Tcp);

    public FullServer()
    {
        Listener.Bind(TestPorts.NextEndpoint());
        // A queue of length 0 holds one connection.
        Listener.Listen(0);
        Endpoint = (IPEndPoint)Listener.LocalEndPoint!;
        _holder.Connect(Endpoint);
    }

    public Socket Listener { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public IPEndPoint Endpoint { get; }

    public void Dispose()
    {
        Listener.Dispose();
        _holder.Dispose();
    }
}
