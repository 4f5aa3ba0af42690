using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>Proxies requests by the rules of an imported frontend. Each backend is a test server on loopback.</summary>
internal sealed class ImportedProxy : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private readonly DataPlane _plane = new(1);
    private readonly Dictionary<string, Socket> _servers = [];
    private readonly IPEndPoint _endpoint = TestPorts.NextEndpoint();

    public ImportedProxy(NodeConfiguration services)
    {
        foreach (var backend in services.Backends)
        {
            _servers[backend.Name] = Listen();
            _plane.ReplacePool(
                new ServerPool(
                    backend.Name,
                    BalanceAlgorithm.RoundRobin,
                    backend.Servers.IsEmpty
                        ? []
                        : [new PoolServer("s1", (IPEndPoint)_servers[backend.Name].LocalEndPoint!, 1)])
                { Http = backend.Http });
        }

        _plane.OpenFrontend(services.Frontends.Single() with { Binds = [_endpoint] });
    }

    /// <summary>
    /// Sends a request. Returns the backend that received it with the request line, or the status line of the proxy's own response.
    /// </summary>
    public string SendRequest(string path, string serverResponse = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n") =>
        SendRequest(path, serverResponse, out _);

    /// <param name="serverResponse">The response that the server sends.</param>
    /// <param name="clientResponse">The response that the client received.</param>
    /// <param name="headers">Additional request headers, each with its line ending.</param>
    public string SendRequest(string path, string serverResponse, out string clientResponse, string headers = "")
    {
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        client.Connect(_endpoint);
        client.Send(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: www\r\n{headers}Connection: close\r\n\r\n"));
        List<Socket> ready = [client, .. _servers.Values];
        Socket.Select(ready, null, null, TestTimeout);
        if (ready.Count == 0 || ready.Contains(client))
            return (clientResponse = Read(client)).Split("\r\n")[0];

        var backend = _servers.Single(each => each.Value == ready[0]).Key;
        using var server = ready[0].Accept();
        var request = Read(server);
        server.Send(Encoding.ASCII.GetBytes(serverResponse));
        clientResponse = Read(client);
        return $"{backend}: {request.Split("\r\n")[0]}";
    }

    /// <summary>Sends requests that the proxy answers itself, without a body, on one connection. Returns their statuses.</summary>
    public string SendOnOneConnection(params string[] paths)
    {
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        client.Connect(_endpoint);
        return string.Join(' ', paths.Select(path =>
        {
            client.Send(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: www\r\n\r\n"));
            return Read(client).Split(' ')[1];
        }));
    }

    public void Dispose()
    {
        _plane.Dispose();
        foreach (var server in _servers.Values)
            server.Dispose();
    }

    private static Socket Listen()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        return socket;
    }

    /// <summary>Reads a message up to the end of its headers.</summary>
    private static string Read(Socket socket)
    {
        socket.ReceiveTimeout = (int)TestTimeout.TotalMilliseconds;
        var text = new StringBuilder();
        var bytes = new byte[4096];
        while (!text.ToString().Contains("\r\n\r\n", StringComparison.Ordinal) && socket.Receive(bytes) is > 0 and var count)
            text.Append(Encoding.ASCII.GetString(bytes, 0, count));
        return text.ToString();
    }
}
