using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Actors.Admin;
using HaActors.Host.Admin.Management;
using HaActors.Host.Admin.StatsSocket;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.StatsSocket;

/// <summary>The session protocol, its limits, and the socket file.</summary>
public sealed class StatsSocketServerTests : IDisposable
{
    private readonly SocketUnderTest _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Script_that_closes_without_reading_the_reply_is_not_mistaken_for_a_worker()
    {
        var endpoint = new IPEndPoint(IPAddress.Loopback, TestPorts.Next());
        var settings = SocketUnderTest.Settings(_node.Path) with { Endpoint = endpoint };
        using var server = StatsSocketServer.Start(settings, "h1", new EventTally(), new WorkerDetector(() => []));
        using (var client = new TcpClient("127.0.0.1", endpoint.Port))
            client.Client.Send("disable server app/s1\n"u8);

        server.Attach(_node.Console);

        Assert.True(_node.Events.TryTake(out var executed, TimeSpan.FromSeconds(20)));
        Assert.Equal("app/s1", executed.Subject);
    }

    [Fact]
    public void Multiple_commands_on_one_connection_are_executed_until_quit()
    {
        Assert.Equal("admin\n\n# name\napp\n\n", _node.Send("show cli level\nshow backend"));
        Assert.Equal("\n> admin\n\n> # name\napp\n\n> ", _node.Send("prompt\nshow cli level\nshow backend\nquit"));
        Assert.Equal("admin\n\n", _node.Send("show cli level;quit;show cli level"));
    }

    [Fact]
    public void Connection_is_closed_if_a_line_is_too_long()
    {
        using var stream = _node.Connect();
        stream.Write(new byte[StatsSocketConnection.MaxLineLength]);
        Assert.Equal("", ReadToEnd(stream));
        Assert.Equal("admin\n\n", _node.Send("show cli level"));
    }

    [Fact]
    public void Idle_client_is_disconnected()
    {
        using var stream = _node.Connect();
        stream.Write("prompt\nset timeout cli 1\n"u8);
        Assert.Equal("\n> \n> ", ReadToEnd(stream));
    }

    [Fact]
    public void Clients_beyond_the_connection_limit_are_rejected_and_counted()
    {
        var clients = Enumerable.Range(0, StatsSocketServer.MaxClients).Select(_ => _node.Connect()).ToList();
        // A reply proves that the client has been accepted.
        foreach (var client in clients)
        {
            client.Write("prompt\n"u8);
            client.ReadExactly(new byte[3]);
        }

        using var late = _node.Connect();
        Assert.Equal("", ReadToEnd(late));
        Assert.Equal(("haproxy-socket", "refused", "too many connections", 1), Assert.Single(_node.Tally.Read()));
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public void Client_waits_until_the_node_is_in_service()
    {
        using var files = new TempFiles();
        var path = Path.Combine(files.Folder, "early.sock");
        using var early = StatsSocketServer.Start(SocketUnderTest.Settings(path), "h1", new EventTally());
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, 0);
        client.Connect(new UnixDomainSocketEndPoint(path));
        using var stream = new NetworkStream(client);
        stream.Write("show backend\n"u8);
        Assert.False(client.Poll(TimeSpan.FromMilliseconds(200), SelectMode.SelectRead));

        early.Attach(_node.Console);

        Assert.Equal("# name\napp\n\n", ReadToEnd(stream));
    }

    [Fact]
    public void Socket_file_gets_the_configured_permissions_and_replaces_only_a_stale_socket()
    {
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_node.Path));
        var taken = Assert.Throws<IOException>(() => StatsSocketServer.Start(SocketUnderTest.Settings(_node.Path), "h1", new EventTally()));
        Assert.EndsWith("another process is using it", taken.Message);

        using var files = new TempFiles();
        var left = Path.Combine(files.Folder, "left.sock");
        using (var dead = new Socket(AddressFamily.Unix, SocketType.Stream, 0))
        {
            dead.Bind(new UnixDomainSocketEndPoint(left + ".old"));
            File.Move(left + ".old", left);
        }

        StatsSocketServer.Start(SocketUnderTest.Settings(left), "h1", new EventTally()).Dispose();

        var theirs = Path.Combine(files.Folder, "theirs.sock");
        using var haproxy = new Socket(AddressFamily.Unix, SocketType.Stream, 0);
        haproxy.Bind(new UnixDomainSocketEndPoint(theirs));
        haproxy.Listen();
        Assert.EndsWith(
            "another process is using it",
            Assert.Throws<IOException>(() => StatsSocketServer.Start(SocketUnderTest.Settings(theirs), "h1", new EventTally())).Message);

        var file = files.Write("precious", "text");
        var other = Assert.Throws<IOException>(() => StatsSocketServer.Start(SocketUnderTest.Settings(file), "h1", new EventTally()));
        Assert.EndsWith("the file exists and is not a socket", other.Message);
        Assert.Equal("text", File.ReadAllText(file));

        var unknownGroup = SocketUnderTest.Settings(Path.Combine(files.Folder, "x.sock")) with { Group = "no-such-group" };
        Assert.Equal(
            "ha.admin.haproxy-socket.group = no-such-group: there is no such group on this machine",
            Assert.Throws<IOException>(() => StatsSocketServer.Start(unknownGroup, "h1", new EventTally())).Message);
    }

    private static string ReadToEnd(Stream stream)
    {
        try
        {
            return new StreamReader(stream, Encoding.UTF8).ReadToEnd();
        }
        catch (IOException)
        {
            // Closing a socket with unread data resets the connection.
            return "";
        }
    }
}
