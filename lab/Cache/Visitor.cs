using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Cache;

/// <summary>Requests pages from the lab's client host, each on its own connection.</summary>
internal static class Visitor
{
    private const int TimeoutMs = 60_000;

    public static Page Get(string address, string host, string path) => GetTogether(address, host, path, 1, () => { }).Single();

    /// <summary>Sends all requests, runs an action, and then reads the responses.</summary>
    public static List<Page> GetTogether(string address, string host, string path, int count, Action whenSent)
    {
        var request = Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        var sockets = new List<Socket>();
        try
        {
            NamespaceThread.Start(LabSite.Client, () => sockets.AddRange(Enumerable.Range(0, count).Select(_ => CreateSocket()))).Join();
            foreach (var socket in sockets)
            {
                socket.Connect(IPAddress.Parse(address), 80);
                socket.Send(request);
            }

            whenSent();
            return sockets.ConvertAll(Read);
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return [new Page(0, e.Message)];
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    private static Socket CreateSocket() =>
        new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = TimeoutMs, SendTimeout = TimeoutMs };

    private static Page Read(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket));
        return reader.ReadToEnd().Split("\r\n\r\n", 2) is [var head, var body]
            ? new Page(int.Parse(head.Split(' ')[1]), body)
            : new Page(0, "the response is incomplete");
    }
}

/// <summary>A response.</summary>
/// <param name="Status">0 if the request failed; the body then has the reason.</param>
internal sealed record Page(int Status, string Body);
