using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Net.Forwarding;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Traffic.Kernel.DirectRoutingSite;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>
/// Tests the rules of direct routing with real packets. The forwarder runs in this process, in the namespace of node a. The tests run
/// alone, because their large rule sets would delay other tests at the process-wide lock of libnftables.
/// </summary>
[Collection(LabCollection.Name)]
public sealed class DirectRoutingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Gate")]
    public void Flows_keep_their_server_when_the_server_list_changes(bool isV6)
    {
        using var site = new DirectRoutingSite(isV6);
        using var node = new Forwarder(site);
        node.SetServers([1], []);
        var held = Enumerable.Range(0, 8).Select(_ => site.Connect()).ToArray();
        var udp = site.Open("c", SocketType.Dgram);
        Assert.Equal("s1", site.Send(udp));

        node.SetServers([1, 2], []);
        site.ConnectTo("s2").Close();
        Assert.All(held, connection => connection.Exchange());
        node.AwaitSessions(held.Length);

        node.SetServers([2], [1]);
        Assert.Equal(["s2", "s1"], [site.Connect().Server, site.Send(udp)]);

        // The server is down or removed: UDP moves, and TCP stays, even after the client's FIN.
        node.SetServers([2], []);
        Assert.Equal("s2", site.Send(udp));
        held[0].ClientEnd.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, held[0].ServerEnd.Receive(new byte[1]));
        node.SetServers([2], []);
        SocketPair.Transfer(held[0].ServerEnd, held[0].ClientEnd, 20_000);
        Assert.All(held[1..], connection => connection.Exchange());

        Assert.Equal(held.Length - 1, node.Kernel.KillConnections(new SessionFilter(Backend: "app")));
        Assert.Equal(SocketError.ConnectionReset, CatchError(() => SendAndWait(held[1])));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Fragments_and_packet_too_big_errors_reach_the_server(bool isV6)
    {
        using var site = new DirectRoutingSite(isV6);
        using var node = new Forwarder(site);
        node.SetServers([1, 2], []);
        var connection = site.ConnectTo("s2");

        SocketPair.Transfer(connection.ServerEnd, connection.ClientEnd, 10_000);
        SocketPair.Transfer(connection.ClientEnd, connection.ServerEnd, 10_000);
        site.Send(site.Open("c", SocketType.Dgram), 4_000);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Closed_frontend_keeps_existing_connections_and_its_nftables_tables_are_removed_once_they_close(bool ownsTables)
    {
        using var site = new DirectRoutingSite();
        Run("a", "sysctl -qw net.ipv4.ip_forward=0");
        using var node = new Forwarder(site, ownsTables);
        node.SetServers([1], []);
        var connection = site.Connect();
        Assert.Equal("0", Run("a", "sysctl -n net.ipv4.conf.eth0.forwarding").Trim());
        Run("a", "nft flush ruleset");
        Poll.Until(() => Run("a", "nft list tables").Contains("haactors_direct", StringComparison.Ordinal), "the table is there");
        connection.Exchange();

        node.Kernel.Close("web");

        Assert.Equal(SocketError.ConnectionRefused, CatchError(() => site.Connect()));
        connection.Exchange();
        connection.Close();
        Poll.Until(() => Run("a", "nft list tables").Trim().Length == 0, "the tables are removed");
    }

    [Fact]
    public void Sticky_client_stays_with_a_drained_server()
    {
        using var site = new DirectRoutingSite();
        using var node = new Forwarder(site) { Stick = new StickSettings(StickKey.Source, "", 8, TimeSpan.FromHours(1)) };
        node.SetServers([1], []);
        site.Connect().Close();

        node.SetServers([2], [1]);
        Assert.Equal(["s1", "s1"], [site.Connect().Server, site.Send(site.Open("c", SocketType.Dgram))]);

        node.SetServers([2], []);
        Assert.Equal("s2", site.Connect().Server);
    }

    [Fact]
    public void Renamed_server_has_the_connections_of_its_address_and_its_udp_flows_can_be_moved()
    {
        using var site = new DirectRoutingSite();
        using var node = new Forwarder(site) { Stick = new StickSettings(StickKey.Source, "", 8, TimeSpan.FromHours(1)) };
        node.SetServers([1], []);
        var connection = site.Connect();
        node.Prefix = "new";
        node.SetServers([1], []);
        var sender = site.Open("c", SocketType.Dgram);
        site.Send(sender);

        node.SetServers([2], [1]);
        Assert.Equal("s1", site.Send(sender));
        Poll.Until(() => node.Kernel.Read().Servers[("app", "new1")].Sessions == 2);
        node.Kernel.MoveUdpFlows("app", "new1");
        Poll.Until(() => node.Kernel.Read().Servers[("app", "new1")].Sessions == 1);

        Assert.Equal("s2", site.Send(sender));
        connection.Exchange();
        Assert.Equal(1, node.Kernel.KillConnections(new(Server: "new1")));
    }

    [Fact]
    public void Server_behind_a_gateway_is_reported_and_gets_traffic_once_it_is_on_the_local_network()
    {
        using var site = new DirectRoutingSite();
        using var node = new Forwarder(site);
        Run("a", $"ip route add {site.Address(21)} via {site.Address(1)}");
        node.SetServers([1], []);
        Assert.Equal(SocketError.ConnectionRefused, CatchError(() => site.Connect()));
        Poll.Until(() => node.Log.Any(line => line.Contains("cannot use server s1", StringComparison.Ordinal)), "the server is reported");

        Run("a", $"ip route del {site.Address(21)}");

        Poll.Until(() => CatchError(() => site.Connect()) is null, "the server is used");
    }

    [Fact]
    public void Connections_survive_switching_between_a_local_listener_and_NAT_and_direct_routing()
    {
        using var site = new DirectRoutingSite();
        using var node = new Forwarder(site);
        var bySocket = ConnectToListener("a", site.Bind);
        node.SetServers([1], []);
        var direct = site.Connect();

        node.SetServers([2], [], isDirect: false);
        var byNat = ConnectToListener("s2", new IPEndPoint(site.Address(22), Port));
        Assert.All([bySocket, direct, byNat], connection => connection.Exchange());

        node.SetServers([2], []);
        Assert.All([bySocket, direct, byNat, site.Connect()], connection => connection.Exchange());

        SocketPair ConnectToListener(string host, IPEndPoint endpoint)
        {
            using var listener = site.Open(host, SocketType.Stream);
            listener.Bind(endpoint);
            listener.Listen();
            var client = site.Open("c", SocketType.Stream);
            client.Connect(site.Bind);
            return new SocketPair(host, client, listener.Accept());
        }
    }

    private static void SendAndWait(SocketPair connection)
    {
        connection.ClientEnd.Send(new byte[1]);
        connection.ClientEnd.Receive(new byte[1]);
    }

    private static SocketError? CatchError(Action action) => Record.Exception(action) is { } error
        ? Assert.IsType<SocketException>(error, exactMatch: false).SocketErrorCode
        : null;

    private sealed class Forwarder : IDisposable
    {
        private readonly DirectRoutingSite _site;

        public Forwarder(DirectRoutingSite site, bool ownsTables = true)
        {
            _site = site;
            Run("a", $"ip addr add {site.Vip} dev eth0{(site.Vip.AddressFamily == AddressFamily.InterNetworkV6 ? " nodad" : "")}");
            KernelForwarding? kernel = null;
            var logger = new TestLogger(Log.Enqueue);
            NamespaceThread.Start("a", () => kernel = new KernelForwarding(new KernelDriftEvents(), logger, ownsTables)).Join();
            Kernel = kernel!;
        }

        public KernelForwarding Kernel { get; }

        public ConcurrentQueue<string> Log { get; } = [];

        public string Prefix { get; set; } = "s";

        public StickSettings? Stick { get; init; }

        /// <summary>Sets the servers by their numbers and waits for the new rules.</summary>
        public void SetServers(int[] open, int[] draining, bool isDirect = true)
        {
            var balance = Stick is null ? BalanceAlgorithm.Random : BalanceAlgorithm.Source;
            Kernel.ReplacePool(new ServerPool("app", balance, [.. open.Select(Server)])
            {
                BoundOnly = [.. draining.Select(Server)],
                Balancing = new() { Stick = Stick },
            });
            Kernel.Open(new FrontendSettings("web", [_site.Bind], "app", 1, new TrafficTimeouts(default, default, default))
            {
                Kernel = new KernelSettings([_site.Bind]) { IsDirect = isDirect },
            });
        }

        public void AwaitSessions(int count) => Poll.Until(() => Kernel.Read().Sessions == count, $"{count} connections are counted");

        public void Dispose() => Kernel.Dispose();

        private PoolServer Server(int number) => new($"{Prefix}{number}", new IPEndPoint(_site.Address(20 + number), Port), 1);
    }
}
