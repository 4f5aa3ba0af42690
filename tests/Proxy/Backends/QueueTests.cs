using System.Net;
using System.Net.Sockets;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Backends;

public sealed class QueueTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Sessions_above_the_server_maxconn_are_queued_and_all_eventually_served(int loops)
    {
        using var plane = new ProxyFixture(loops);
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(3, listener) with { Balancing = new() { QueueTimeout = TestTimeout } });
        var clients = Enumerable.Range(0, 40).Select(_ => plane.Connect()).ToList();
        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Waiting == 37, "37 to wait");

        Task<bool>[] answered = [.. clients.Select(client => DedicatedThread.Run(() =>
        {
            client.Expect("yes");
            client.Dispose();
            return true;
        }))];
        for (var served = 0; served < 40; served++)
        {
            using var server = Accept(listener);
            server.SendText("yes");
        }

        await Task.WhenAll(answered);
        Assert.InRange(plane.Server("s1").PeakSessions, 1, 3);
        WaitUntil(() => plane.Www.Sessions == 0, "all sessions to end");
        Assert.Equal(0, plane.Plane.ReadCounters().Backends.Single().Waiting);
        Assert.Equal(40, plane.Server("s1").Total);
    }

    [Fact]
    public void Queued_client_is_reset_after_the_queue_timeout()
    {
        using var pair = new WaitingPair(queueTimeout: TimeSpan.FromMilliseconds(50));

        pair.Second.ExpectReset();

        WaitUntil(() => pair.Plane.OutcomeCount(SessionOutcome.QueueTimeout) == 1, "the outcome");
        pair.Server.SendText("undisturbed");
        pair.First.Expect("undisturbed");
    }

    [Fact]
    public void Data_and_FIN_received_while_queued_reach_the_server()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(1, listener) with { Balancing = new() { QueueTimeout = TestTimeout } });
        using var first = plane.Connect();
        var firstServer = Accept(listener);
        using var second = plane.Connect();
        second.SendText("question");
        second.Shutdown(SocketShutdown.Send);
        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Waiting == 1, "the second to wait");

        firstServer.Dispose();
        first.Dispose();
        using var server = Accept(listener);
        server.Expect("question");
        server.ExpectEof();
        server.SendText("answer");
        second.Expect("answer");
    }

    [Fact]
    public void New_server_serves_queued_clients()
    {
        using var plane = new ProxyFixture(loops: 2);
        using var one = plane.Listen();
        using var two = plane.Listen();
        plane.Plane.ReplacePool(Pool(1, one) with { Balancing = new() { QueueTimeout = TestTimeout } });
        using var first = plane.Connect();
        using var firstServer = Accept(one);
        using var second = plane.Connect();
        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Waiting == 1, "the second to wait");

        plane.Plane.ReplacePool(Pool(1, one, two) with { Balancing = new() { QueueTimeout = TestTimeout } });

        using var server = Accept(two);
        server.SendText("here");
        second.Expect("here");
    }

    [Fact]
    public void Client_queued_for_a_removed_server_moves_to_another()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        plane.Plane.ReplacePool(
            Pool(1, listeners) with { Balancing = new() { QueueTimeout = TestTimeout }, Balance = BalanceAlgorithm.Source });
        using var first = plane.Connect();
        WaitUntil(() => plane.Plane.ReadCounters().Servers.Any(each => each.Sessions == 1), "a session");
        var hashed = plane.Server("s1").Sessions == 1 ? 0 : 1;
        using var second = plane.Connect();
        WaitUntil(() => plane.Plane.ReadCounters().Servers[hashed].Waiting == 1, "the second to wait for its own server");

        var rest = Pool(1, listeners) with { Balancing = new() { QueueTimeout = TestTimeout }, Balance = BalanceAlgorithm.Source };
        plane.Plane.ReplacePool(rest with { Servers = rest.Servers.RemoveAt(hashed) });

        using var server = Accept(listeners[1 - hashed]);
        server.SendText("moved");
        second.Expect("moved");
    }

    [Fact]
    public void Client_queued_for_a_removed_server_skips_full_servers()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen(), plane.Listen()];
        var pool = Pool(1, listeners) with { Balancing = new() { QueueTimeout = TestTimeout }, Balance = BalanceAlgorithm.Source };
        plane.Plane.ReplacePool(pool);
        var gone = ServerOf(pool, IPAddress.Loopback);
        var rest = pool with { Servers = pool.Servers.Remove(gone) };
        var full = ServerOf(rest, IPAddress.Loopback);
        using var first = plane.Connect();
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        other.Bind(new IPEndPoint(Addresses.First(address => ServerOf(pool, address) == full), 0));
        other.Connect(plane.Endpoint);
        WaitUntil(() => plane.Server(gone.Name).Sessions + plane.Server(full.Name).Sessions == 2, "two full servers");
        using var second = plane.Connect();
        WaitUntil(() => plane.Server(gone.Name).Waiting == 1, "the second to wait for its own server");

        plane.Plane.ReplacePool(rest);

        var idle = rest.Servers.Remove(full).Single();
        using var server = Accept(listeners.Single(each => idle.Endpoint.Equals(each.LocalEndPoint)));
        server.SendText("here");
        second.Expect("here");
    }

    [Fact]
    public void Overflow_server_is_used_only_while_the_local_server_is_full()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        var pool = Pool(2, listeners);
        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[0], pool.Servers[1] with { Overflow = true }] });

        var clients = Enumerable.Range(0, 3).Select(_ => plane.Connect()).ToList();
        Socket[] local = [Accept(listeners[0]), Accept(listeners[0])];
        using var other = Accept(listeners[1]);
        local[0].Dispose();
        clients[0].Dispose();
        WaitUntil(() => plane.Www.Sessions == 2, "the end of one");
        using var again = plane.Connect();
        using var localAgain = Accept(listeners[0]);
        clients.ForEach(client => client.Dispose());
        local[1].Dispose();
    }

    [Fact]
    public void Draining_server_gets_no_clients_from_the_backend_queue()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        var pool = Pool(1, listeners) with { Balancing = new() { QueueTimeout = TestTimeout } };
        plane.Plane.ReplacePool(pool);
        Socket[] clients = [plane.Connect(), plane.Connect(), plane.Connect()];
        Socket[] servers = [Accept(listeners[0]), Accept(listeners[1])];
        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Waiting == 1, "the third to wait");

        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[1]], BoundOnly = [pool.Servers[0]] });
        clients[0].Dispose();
        servers[0].Dispose();
        WaitUntil(() => plane.Server("s1").Sessions == 0, "the end of the drain");
        Assert.Equal(1, plane.Plane.ReadCounters().Backends.Single().Waiting);

        clients[1].Dispose();
        servers[1].Dispose();
        using var server = Accept(listeners[1]);
        server.SendText("here");
        clients[2].Expect("here");
        Assert.Equal(1, plane.Server("s1").Total);
    }

    [Fact]
    public void Lowered_server_maxconn_also_applies_to_clients_that_are_already_queued()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(2, listener) with { Balancing = new() { QueueTimeout = TestTimeout } });
        Socket[] clients = [.. Enumerable.Range(0, 4).Select(_ => plane.Connect())];
        Socket[] servers = [Accept(listener), Accept(listener)];
        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Waiting == 2, "two to wait");

        plane.Plane.ReplacePool(Pool(1, listener) with { Balancing = new() { QueueTimeout = TestTimeout } });
        servers[0].Dispose();
        Socket? ended = null;
        WaitUntil(() => (ended = clients.FirstOrDefault(client => client.Poll(0, SelectMode.SelectRead))) is not null, "the end of one");
        ended!.Dispose();
        WaitUntil(() => plane.Server("s1").Sessions == 1, "one session less");
        Assert.Equal(2, plane.Plane.ReadCounters().Backends.Single().Waiting);
    }

    private static IEnumerable<IPAddress> Addresses => Enumerable.Range(2, 250).Select(i => IPAddress.Parse($"127.0.0.{i}"));

    private static PoolServer ServerOf(ServerPool pool, IPAddress client) =>
        pool.Servers[new MaglevTable([.. pool.Servers.Select(each => (each.Name, each.Weight))])[StableHash.Compute(client)]];
}
