using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Probes;

/// <summary>A single-threaded HTTP server. The body of each response names the node that the connection came through.</summary>
internal static class BackendServer
{
    public static void Run(IReadOnlyList<LabNode> nodes, CancellationToken stop)
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Any, SiteLayout.ServerPort));
        listener.Listen(512);
        var responses = new Dictionary<Socket, byte[]>();
        var buffer = new byte[1024];
        while (!stop.IsCancellationRequested)
        {
            List<Socket> readable = [listener, .. responses.Keys];
            Socket.Select(readable, null, null, TimeSpan.FromMilliseconds(200));
            foreach (var socket in readable)
            {
                if (socket == listener)
                {
                    var accepted = listener.Accept();
                    responses[accepted] = BuildResponse(nodes, accepted);
                }
                else if (!TryRespond(socket, buffer, responses[socket]))
                {
                    responses.Remove(socket);
                    socket.Dispose();
                }
            }
        }

        foreach (var socket in responses.Keys)
            socket.Dispose();
    }

    private static byte[] BuildResponse(IReadOnlyList<LabNode> nodes, Socket socket)
    {
        var peer = ((IPEndPoint)socket.RemoteEndPoint!).Address.ToString();
        var name = nodes.FirstOrDefault(node => node.Address == peer)?.Name ?? peer;
        return Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {name.Length + 1}\r\n\r\n{name}\n");
    }

    /// <summary>The lab's clients send each request in one segment and wait for the response.</summary>
    private static bool TryRespond(Socket socket, byte[] buffer, byte[] response)
    {
        var length = socket.Receive(buffer, SocketFlags.None, out _);
        return length > 0
            && socket.Send(response, SocketFlags.None, out _) > 0
            && buffer.AsSpan(0, length).IndexOf("Connection: close"u8) < 0;
    }
}
