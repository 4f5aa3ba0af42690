using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Worker;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Health;

public sealed class DeadServerTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Idle_session_outlasts_the_listener_of_its_server_but_not_the_host(bool isInOldWorker)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.21/24"));
        using var listener = Listen(143);
        using var node = new LabNode("a", "10.77.0.11", Programs.Folder);
        using var client = CreateSocket("a");
        using (Listen(144))
        {
            Programs.Start(
                """
                ha.frontends.imap { bind = "*:143", backend = imap, timeout-tunnel = 1h }
                ha.backends.imap { check { port = 144, inter = 300ms, timeout = 1s }, servers.m1.address = "10.77.0.21:143" }
                """,
                node);
            Poll.Until(
                () => Sockets("-l").Length > 0 && node.ShowTable("lb").Any(row => row["state"] == "up"), WaitTimeout, "started");
            client.Connect(IPAddress.Loopback, 143);
            Assert.True(listener.Poll(WaitTimeout, SelectMode.SelectRead));
            if (isInOldWorker)
            {
                Poll.Until(() => File.ReadAllText(node.Log).Contains("host: node a serves"), "the node has started");
                Assert.Equal(0, UpgradeSite.Upgrade(node).Status);
            }
        }

        using var server = listener.Accept();
        AwaitKeepAlives(true);
        using (Listen(144))
            AwaitKeepAlives(false);
        AwaitKeepAlives(true);
        server.Send([1]);
        Assert.Equal(1, client.Receive(new byte[1]));

        LabNetwork.SetCable("b", plugged: false);

        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => client.Receive(new byte[1])).SocketErrorCode);
    }

    private static void AwaitKeepAlives(bool areOn) =>
        Poll.Until(() => Sockets("-o").Contains("keepalive", StringComparison.Ordinal) == areOn, WaitTimeout, $"keepalives: {areOn}");

    private static string Sockets(string option) => Programs.RunIn("a", "ss", "-Htn", option, "sport = :143 or dport = :143").Output;

    private static Socket Listen(int port)
    {
        var socket = CreateSocket("b");
        socket.Bind(new IPEndPoint(IPAddress.Any, port));
        socket.Listen();
        return socket;
    }

    private static Socket CreateSocket(string host)
    {
        Socket socket = null!;
        NamespaceThread.Start(host, () => socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)).Join();
        socket.ReceiveTimeout = (int)WaitTimeout.TotalMilliseconds;
        return socket;
    }
}
