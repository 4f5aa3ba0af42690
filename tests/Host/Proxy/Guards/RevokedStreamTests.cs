using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>Tests which WebSockets and event streams a reload ends.</summary>
public sealed class RevokedStreamTests : SiteProxyTest
{
    private const string Upgrade = "Connection: upgrade\r\nUpgrade: websocket\r\n";
    private const string Password = "password-file = \"@FILE\"";
    private const string Rule = "rules = [\"basic-auth @FILE\"]";

    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly List<Socket> _sockets = [];

    public RevokedStreamTests() => _server.Start();

    [Theory]
    [InlineData("", "deny = \"192.0.2.1\"")]
    [InlineData("", "allow = \"127.0.0.1\"")]
    [InlineData("", "respond = 503")]
    [InlineData("", "paths.\"/admin\" { deny = \"127.0.0.1\", " + Password + " }")]
    [InlineData("", "allow = \"192.0.2.1\", paths.\"/chat\".allow = \"127.0.0.1\"")]
    [InlineData("", Password + ", paths.\"/chat\".password-file = \"\"")]
    [InlineData(Password, Password)]
    [InlineData(Password, "paths.\"/chat\"." + Password)]
    [InlineData(Password, "")]
    [InlineData(Rule, Rule)]
    public void WebSocket_of_a_client_that_keeps_its_access_continues(string before, string after)
    {
        var (client, server) = Open(before, isWebSocket: true);

        Load(after, RandomSites.Users + RandomSites.Users.Replace("alice", "bob"));

        Send(server, "more");
        Assert.Contains("more", Receive(client));
    }

    [Theory]
    [InlineData("deny = \"127.0.0.1\"", "")]
    [InlineData("allow = \"192.0.2.1\"", "")]
    [InlineData("deny = \"127.0.0.1\", paths.\"/chat\".headers.X-A = 1", "")]
    [InlineData("paths.\"/chat\".allow = \"192.0.2.1\"", "")]
    [InlineData("paths.\"~/room$\".deny = \"127.0.0.1\"", "")]
    [InlineData(Password, "")]
    [InlineData("", "ha.clients.banned = [\"127.0.0.1\"]")]
    public void WebSocket_of_a_client_that_is_now_refused_is_reset(string after, string more)
    {
        var (client, _) = Open("", isWebSocket: true);

        Load(after, RandomSites.Users, more);

        AssertReset(client);
    }

    [Theory]
    [InlineData(Password, "alice", "bob", true)]
    [InlineData(Password, "alice", "bob", false)]
    [InlineData(Password, "nkOe", "mkOe", true)]
    [InlineData("paths.\"/chat\"." + Password, "alice", "bob", true)]
    [InlineData(Rule, "alice", "bob", true)]
    public void Stream_of_a_deleted_user_or_a_replaced_password_is_reset(string keys, string text, string replacement, bool isWebSocket)
    {
        var (client, _) = Open(keys, isWebSocket);
        Load(keys, RandomSites.Users);

        Load(keys, RandomSites.Users.Replace(text, replacement));

        AssertReset(client);
    }

    protected override void CleanUp()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _server.Dispose();
    }

    private static void Send(Socket socket, string text) => socket.Send(Encoding.ASCII.GetBytes(text));

    private static string Receive(Socket socket)
    {
        var bytes = new byte[4096];
        return Encoding.ASCII.GetString(bytes, 0, socket.Receive(bytes));
    }

    private static void AssertReset(Socket socket) =>
        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => Receive(socket)).SocketErrorCode);

    private void Load(string keys, string users, string more = "")
    {
        var target = keys.StartsWith("respond", StringComparison.Ordinal) ? "" : $"to = \"{_server.LocalEndpoint}\"";
        Configure($"\"a.test\" {{\n{target}\n{keys.Replace("@FILE", Files.Write("members", users))}\n}}", more);
    }

    private (Socket Client, Socket Server) Open(string keys, bool isWebSocket)
    {
        Load(keys, RandomSites.Users);
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = (int)Timeout.TotalMilliseconds };
        _sockets.Add(client);
        client.Connect(Endpoint);
        Send(client, $"GET /chat/room?a=1 HTTP/1.1\r\nHost: a.test\r\n{Alice}\r\n{(isWebSocket ? Upgrade : "")}\r\n");
        Assert.True(_server.Server.Poll(Timeout, SelectMode.SelectRead));
        var server = _server.AcceptSocket();
        _sockets.Add(server);
        Receive(server);
        Send(server, isWebSocket ? $"HTTP/1.1 101 X\r\n{Upgrade}\r\n" : "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n");
        Receive(client);
        return (client, server);
    }
}
