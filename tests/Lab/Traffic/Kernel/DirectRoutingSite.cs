using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>
/// The hosts for direct routing: nodes a and b, servers s1 and s2 with the VIP on lo, and a client behind a router whose route to it has a
/// small MTU. The servers' sockets are in this process.
/// </summary>
internal sealed class DirectRoutingSite : IDisposable
{
    public const int Port = 80;

    private static readonly int Timeout = (int)LabFixture.ResponseTimeout.TotalMilliseconds;

    private readonly IDisposable _lab;
    private readonly bool _isV6;
    private readonly List<Socket> _sockets = [];
    private readonly Dictionary<Socket, string> _listeners = [];
    private readonly Dictionary<Socket, string> _receivers = [];

    public DirectRoutingSite(bool isV6 = false)
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        _isV6 = isV6;
        (string Name, int Number)[] hosts = [("r", 1), ("a", 11), ("b", 12), ("s1", 21), ("s2", 22)];
        _lab = LabFixture.Hosts([("c", "10.79.0.3/24"), .. hosts.Select(host => (host.Name, $"10.77.0.{host.Number}/24"))]);
        LabNetwork.AddSecondNetwork(new Dictionary<string, string> { ["r"] = "10.78.0.1/24", ["c"] = "10.78.0.3/24" });
        if (isV6)
        {
            foreach (var (name, number) in hosts)
                Run(name, $"ip addr add {Address(number)}/64 dev eth0 nodad");
            Run("r", $"ip addr add {Address(1, 78)}/64 dev eth1 nodad");
            Run("c", $"ip addr add {Client}/64 dev eth1 nodad");
        }

        Run("r", "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
        Run("r", $"ip route add {Client} dev eth1 mtu lock 1280");
        Run("c", $"ip route add default via {Address(1, 78)}");
        foreach (var (name, _) in hosts[1..])
            Run(name, $"ip route add default via {Address(1)}");
        foreach (var server in (string[])["s1", "s2"])
        {
            Run(server, "sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
            Run(server, $"ip addr add {Vip} dev lo{(isV6 ? " nodad" : "")}");
            var (listener, receiver) = (Open(server, SocketType.Stream), Open(server, SocketType.Dgram));
            listener.Bind(Bind);
            listener.Listen();
            receiver.Bind(Bind);
            (_listeners[listener], _receivers[receiver]) = (server, server);
        }
    }

    public IPAddress Vip => Address(101);

    public IPEndPoint Bind => new(Vip, Port);

    public IPAddress Client => Address(3, 78);

    /// <summary>Runs a command without quoted arguments on a host.</summary>
    public static string Run(string host, string command) =>
        Shell.Run("ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command.Split(' ')]);

    public IPAddress Address(int host, int network = 77) =>
        IPAddress.Parse(_isV6 ? $"2001:db8:{network}::{host}" : $"10.{network}.0.{host}");

    /// <summary>Creates a socket on a host. It is closed with the site.</summary>
    public Socket Open(string host, SocketType type)
    {
        NamespaceThread.Start(host, () => _sockets.Add(
            new Socket(Vip.AddressFamily, type, ProtocolType.Unspecified) { ReceiveTimeout = Timeout, SendTimeout = Timeout })).Join();
        return _sockets[^1];
    }

    /// <summary>Connects the client to the VIP and asserts that the server sees the client's address.</summary>
    public SocketPair Connect()
    {
        var client = Open("c", SocketType.Stream);
        client.Connect(Bind);
        var listener = WaitForReadable(_listeners.Keys);
        var accepted = listener.Accept();
        accepted.ReceiveTimeout = Timeout;
        _sockets.Add(accepted);
        Assert.Equal(client.LocalEndPoint, accepted.RemoteEndPoint);
        return new SocketPair(_listeners[listener], client, accepted);
    }

    /// <summary>Opens connections until one reaches the server, and closes the others.</summary>
    public SocketPair ConnectTo(string server)
    {
        for (var i = 0; i < 100; i++)
        {
            var connection = Connect();
            if (connection.Server == server)
                return connection;
            connection.Close();
        }

        throw new InvalidOperationException($"no connection reached {server}");
    }

    /// <summary>Sends a datagram to the VIP and returns the name of the server that receives all of it.</summary>
    public string Send(Socket client, int size = 1)
    {
        client.SendTo(new byte[size], Bind);
        var receiver = WaitForReadable(_receivers.Keys);
        Assert.Equal(size, receiver.Receive(new byte[size + 1]));
        return _receivers[receiver];
    }

    public void Dispose()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _lab.Dispose();
    }

    private static Socket WaitForReadable(IEnumerable<Socket> sockets)
    {
        var ready = sockets.ToList();
        Socket.Select(ready, null, null, LabFixture.ResponseTimeout);
        return Assert.Single(ready);
    }

    /// <summary>Both ends of a TCP connection.</summary>
    internal sealed record SocketPair(string Server, Socket ClientEnd, Socket ServerEnd)
    {
        /// <summary>Asserts that data passes in both directions.</summary>
        public void Exchange()
        {
            Transfer(ClientEnd, ServerEnd, 1);
            Transfer(ServerEnd, ClientEnd, 1);
        }

        public void Close()
        {
            ClientEnd.Dispose();
            Assert.Equal(0, ServerEnd.Receive(new byte[1]));
            ServerEnd.Dispose();
        }

        public static void Transfer(Socket from, Socket to, int size)
        {
            from.Send(new byte[size]);
            for (var left = size; left > 0;)
            {
                var received = to.Receive(new byte[left]);
                Assert.NotEqual(0, received);
                left -= received;
            }
        }
    }
}
