using System.Net;
using System.Net.Sockets;
using HaActors.Net.Forwarding;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Tests.Link;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Net.Tests.Forwarding;

/// <summary>Tests stick tables in mode kernel with real connections. Clients and servers are addresses of one namespace.</summary>
public sealed class StickyForwardingTests
{
    private static readonly IPEndPoint Bind = IPEndPoint.Parse("10.0.0.1:80");
    private static readonly PoolServer First = new("s1", IPEndPoint.Parse("10.0.0.1:8001"), 1);
    private static readonly PoolServer Second = new("s2", IPEndPoint.Parse("10.0.0.1:8002"), 1);

    [Fact]
    public Task Client_sticks_to_its_server_until_the_server_becomes_unusable() => Run((use, serverOf) =>
    {
        use([First, Second], []);
        Assert.Equal(["s1", "s1", "s2", "s2", "s1"], [serverOf(1), serverOf(1), serverOf(2), serverOf(2), serverOf(1)]);

        // New rules restart the round robin at s1.
        use([First, Second], []);
        Assert.Equal("s2", serverOf(2));

        use([Second], [First]);
        Assert.Equal(["s1", "s2"], [serverOf(1), serverOf(3)]);
        use([], [First, Second]);
        Assert.Equal(["s1", "s2"], [serverOf(1), serverOf(2)]);
        Assert.Throws<SocketException>(() => serverOf(4));

        use([Second], []);
        Assert.Equal("s2", serverOf(1));
        use([First, Second], []);
        Assert.Equal(["s2", "s1"], [serverOf(1), serverOf(4)]);
    });

    [Fact]
    public Task Sticky_client_moves_off_a_backup_server_when_an_active_server_returns() => Run((use, serverOf) =>
    {
        var backup = Second with { Backup = true };
        use([backup], []);
        Assert.Equal("s2", serverOf(1));

        use([First], [backup]);

        Assert.Equal("s1", serverOf(1));
    });

    [Fact]
    public Task New_clients_are_still_served_when_the_stick_table_is_full() => Run((use, serverOf) =>
    {
        use([First], []);

        Assert.All(Enumerable.Range(1, 12), client => Assert.Equal("s1", serverOf(client)));
    });

    /// <param name="test">Receives an action that sets the open and the draining servers, and a function that connects a client.</param>
    private static Task Run(Action<Action<PoolServer[], PoolServer[]>, Func<int, string>> test) => TestNetworkNamespace.Run(() =>
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package libnftables1");
        TestNetworkNamespace.Ip("link set lo up");
        TestNetworkNamespace.Ip("addr add 10.0.0.1/16 dev lo");
        using var first = new TcpListener(First.Endpoint);
        using var second = new TcpListener(Second.Endpoint);
        first.Start();
        second.Start();
        using var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance);
        test(Use, ServerOf);

        void Use(PoolServer[] open, PoolServer[] draining)
        {
            forwarding.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, [.. open])
            {
                BoundOnly = [.. draining],
                Balancing = new() { Stick = new StickSettings(StickKey.Source, "", 8, TimeSpan.FromDays(365)) },
            });
            // Unlike Replace, this waits for the new rules.
            forwarding.Open(
                new FrontendSettings("web", [Bind], "app", 1, new TrafficTimeouts(default, default, default)) { Kernel = new([]) });
        }

        string ServerOf(int number)
        {
            using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            client.Bind(IPEndPoint.Parse($"10.0.1.{number}:0"));
            client.Connect(Bind);
            List<Socket> ready = [first.Server, second.Server];
            Socket.Select(ready, null, null, TimeSpan.FromSeconds(30));
            using var accepted = Assert.Single(ready).Accept();
            return ready[0] == first.Server ? First.Name : Second.Name;
        }
    });
}
