using System.Net;
using System.Net.Sockets;
using HaActors.Net.Forwarding;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Tests.Link;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Net.Tests.Forwarding;

/// <summary>Which server a connection or UDP flow counts for. Clients and servers are addresses of one namespace.</summary>
public sealed class ForwardedSessionTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);
    private static readonly IPEndPoint Bind = IPEndPoint.Parse("10.0.0.1:53");
    private static readonly PoolServer First = new("s1", IPEndPoint.Parse("10.0.0.1:8001"), 1);
    private static readonly PoolServer Second = new("s2", IPEndPoint.Parse("10.0.0.1:8002"), 1);

    [Fact]
    public Task Connection_belongs_to_the_present_server_of_its_address_and_former_names_are_forgotten() => Run(forwarding =>
    {
        using var server = new TcpListener(First.Endpoint);
        server.Start();
        Use(forwarding, Pool(First));
        using var client = new TcpClient("10.0.0.1", Bind.Port);

        Use(forwarding, Pool(new PoolServer("renamed", First.Endpoint, 1)));
        AwaitCounts(forwarding, "renamed=1");
        Use(forwarding, Pool(Second));
        AwaitCounts(forwarding, "renamed=1 s2=0");
        Assert.Equal(1, forwarding.KillConnections(new SessionFilter(Server: "renamed")));
        AwaitCounts(forwarding, "s2=0");

        Use(forwarding, Pool(First));
        Assert.Equal(0, forwarding.Read().Servers[("app", "s1")].Total);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Drained_server_keeps_and_counts_a_flow_until_it_is_moved(bool isSticky) => Run(forwarding =>
    {
        using UdpClient first = new(First.Endpoint), second = new(Second.Endpoint), client = new();
        var pool = Pool(First) with { Balancing = new() { Stick = isSticky ? new(StickKey.Source, "", 8, TimeSpan.FromHours(1)) : null } };
        Use(forwarding, pool);
        AssertReaches(client, Bind, first);

        Use(forwarding, pool with { Servers = [Second], BoundOnly = [First] });
        AssertReaches(client, Bind, first);
        AwaitCounts(forwarding, "s1=1 s2=0");
        Assert.Equal(0, forwarding.Read().Sessions);

        forwarding.MoveUdpFlows("app", "s1");
        AwaitCounts(forwarding, "s1=0 s2=0");
        AssertReaches(client, Bind, second);
        AwaitCounts(forwarding, "s1=0 s2=1");

        // A node that stops waits for the sessions of its servers.
        forwarding.Close("dns");
        AwaitCounts(forwarding, "s1=0 s2=0");
    });

    [Theory]
    [InlineData("0.0.0.0:53", "127.0.0.53:53", "10.0.0.2:53")]
    [InlineData("[::]:53", "[::1]:53", "[2001:db8::2]:53")]
    public Task Wildcard_bind_leaves_loopback_alone(string bind, string loopback, string server) => Run(forwarding =>
    {
        SystemSettings.Write("net/ipv6/conf/all/forwarding", 1);
        var stub = IPEndPoint.Parse(loopback);
        using UdpClient resolver = new(stub), client = new(stub.AddressFamily);
        using var listener = new TcpListener(stub);
        listener.Start();
        Use(forwarding, Pool(new PoolServer("s1", IPEndPoint.Parse(server), 1)), IPEndPoint.Parse(bind));

        AssertReaches(client, stub, resolver);
        using var connection = new TcpClient(stub.AddressFamily);
        connection.Connect(stub);
        Assert.Equal(0, forwarding.KillConnections(new SessionFilter(Frontend: "dns")));
    });

    private static ServerPool Pool(PoolServer server) => new("app", BalanceAlgorithm.RoundRobin, [server]);

    private static void Use(KernelForwarding forwarding, ServerPool pool, IPEndPoint? bind = null)
    {
        bind ??= Bind;
        forwarding.ReplacePool(pool);
        forwarding.Open(new FrontendSettings("dns", [bind], "app", 1, new(default, default, default)) { Kernel = new([bind]) });
    }

    private static void AssertReaches(UdpClient client, IPEndPoint destination, UdpClient server)
    {
        client.Send([1], destination);
        Assert.True(server.Client.Poll(TestTimeout, SelectMode.SelectRead));
        server.Client.Receive(new byte[1]);
    }

    private static void AwaitCounts(KernelForwarding forwarding, string expected)
    {
        Poll.TryUntil(() => Read() == expected, TestTimeout);
        Assert.Equal(expected, Read());

        string Read() => string.Join(' ', forwarding.Read().Servers.Values.Select(each => $"{each.Server}={each.Sessions}").Order());
    }

    private static Task Run(Action<KernelForwarding> test) => TestNetworkNamespace.Run(() =>
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package libnftables1");
        TestNetworkNamespace.Ip("link set lo up");
        TestNetworkNamespace.Ip("addr add 10.0.0.1/16 dev lo");
        using var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance);
        test(forwarding);
    });
}
