using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Backends;

public sealed class RetryTests
{
    private static readonly TrafficTimeouts QuickConnect = new(TimeSpan.FromMilliseconds(50), TestTimeout, TestTimeout);

    [Fact]
    public void Refusing_servers_are_skipped_immediately()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(FreePort(), FreePort(), FreePort(), (IPEndPoint)listener.LocalEndPoint!);
        using var client = plane.Connect();
        using var server = Accept(listener);

        client.SendText("found");
        server.Expect("found");

        Assert.Equal([1, 1, 1, 0], plane.Plane.ReadCounters().Servers.Select(each => each.ConnectErrors));
        Assert.Equal([1, 1, 1, 0], plane.Plane.ReadCounters().Servers.Select(each => each.Redispatches));
    }

    [Theory]
    [InlineData(BalanceAlgorithm.First, false)]
    [InlineData(BalanceAlgorithm.Source, false)]
    [InlineData(BalanceAlgorithm.RoundRobin, true)]
    public void Retry_avoids_every_server_that_was_tried(BalanceAlgorithm balance, bool isOverflow)
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        var pool = Pool(0, listener);
        var working = pool.Servers[0] with { Weight = 1, Overflow = isOverflow };
        var dead = Enumerable.Range(1, 3).Select(i => new PoolServer($"dead{i}", FreePort(), 256));
        plane.Plane.ReplacePool(pool with { Balance = balance, Servers = [.. dead, working] });

        using var client = plane.Connect();
        client.SendText("found");
        using var server = Accept(listener);

        server.Expect("found");
    }

    [Fact]
    public void Queued_retry_is_not_given_the_server_that_has_failed()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        var pool = Pool(1, listener);
        plane.Plane.ReplacePool(pool with
        {
            Balance = BalanceAlgorithm.First,
            Balancing = new() { QueueTimeout = TestTimeout },
            Servers = [pool.Servers[0], new PoolServer("dead", FreePort(), 1)],
        });
        using var served = plane.Connect();
        using var server = Accept(listener);

        using var first = plane.Connect();
        WaitUntil(() => plane.Server("s1").Waiting == 1, "the first retry to wait");
        using var second = plane.Connect();
        WaitUntil(() => plane.Server("s1").Waiting == 2, "the second retry to wait");

        Assert.Equal(2, plane.Server("dead").ConnectErrors);
    }

    [Fact]
    public void Single_refusing_server_is_retried_after_a_pause_until_retries_run_out()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: QuickConnect);
        plane.Plane.ReplacePool(UnreachablePool(retries: 2));
        using var client = plane.Connect();

        client.ExpectReset();

        WaitUntil(() => plane.Www is { Refused: 1, Sessions: 0 }, "the refusal");
        Assert.Equal(1, plane.OutcomeCount(SessionOutcome.ConnectFailed));
        Assert.True(plane.Server("s1") is { ConnectErrors: 3, Retries: 2, Redispatches: 0, ErrorsInARow: 3 });
    }

    [Fact]
    public void Session_counts_while_it_connects_to_a_server_with_a_full_backlog()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: new(TestTimeout, TestTimeout, TestTimeout));
        using var listener = plane.Listen();
        listener.Listen(0);
        using var filler = new TcpClient(AddressFamily.InterNetwork);
        filler.Connect((IPEndPoint)listener.LocalEndPoint!);
        Assert.True(listener.Poll(TestTimeout, SelectMode.SelectRead));
        plane.UseServers(listener);

        using var client = plane.Connect();

        WaitUntil(() => plane.Server("s1") is { Sessions: 1, Total: 0 }, "the connecting session");
    }

    [Fact]
    public void First_reply_from_a_server_resets_its_consecutive_error_count()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        for (var i = 1; i <= 2; i++)
        {
            using var refused = plane.Connect();
            using (var resetting = Accept(listener))
                resetting.LingerState = new LingerOption(enable: true, seconds: 0);
            WaitUntil(() => plane.Server("s1").ErrorsInARow == i, "a connection that was reset without an answer");
        }

        using var client = plane.Connect();
        using var server = Accept(listener);
        server.SendText("well");
        client.Expect("well");
        WaitUntil(() => plane.Server("s1").ErrorsInARow == 0, "an answer");
        server.LingerState = new LingerOption(enable: true, seconds: 0);
        server.Close();
        WaitUntil(() => plane.Server("s1").Sessions == 0, "the end");
        Assert.Equal(0, plane.Server("s1").ErrorsInARow);
    }

    [Fact]
    public void Server_that_recovers_during_the_retries_receives_the_connection()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: QuickConnect);
        var pool = UnreachablePool(retries: 100);
        plane.Plane.ReplacePool(pool);
        using var client = plane.Connect();
        WaitUntil(() => plane.Server("s1").ConnectErrors > 0, "a refusal");

        using var back = new Socket(SocketType.Stream, ProtocolType.Tcp);
        back.Bind(pool.Servers[0].Endpoint);
        back.Listen();
        using var server = Accept(back);

        server.SendText("back");
        client.Expect("back");
    }

    [Theory]
    [InlineData(Redispatch.Last, new long[] { 3, 0 }, new long[] { 1, 0 })]
    [InlineData(Redispatch.Each, new long[] { 1, 0 }, new long[] { 1, 0 })]
    public void Redispatch_setting_selects_which_retry_changes_the_server(Redispatch redispatch, long[] errors, long[] moves)
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: QuickConnect);
        using var listener = plane.Listen();
        var alive = (IPEndPoint)listener.LocalEndPoint!;
        plane.Plane.ReplacePool(
            new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", FreePort(), 100), new PoolServer("s2", alive, 100)])
            { Balancing = new() { Redispatch = redispatch } });
        using var client = plane.Connect();
        using var server = Accept(listener);

        Assert.Equal(errors, plane.Plane.ReadCounters().Servers.Select(each => each.ConnectErrors));
        Assert.Equal(moves, plane.Plane.ReadCounters().Servers.Select(each => each.Redispatches));
    }

    [Fact]
    public void Without_redispatch_all_retries_go_to_the_same_server()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: QuickConnect);
        using var listener = plane.Listen();
        var alive = (IPEndPoint)listener.LocalEndPoint!;
        plane.Plane.ReplacePool(
            new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", FreePort(), 100), new PoolServer("s2", alive, 100)])
            { Balancing = new() { Redispatch = Redispatch.Never, Retries = 1 } });
        using var client = plane.Connect();

        client.ExpectReset();
        WaitUntil(() => plane.Www.Refused == 1, "the refusal");
        Assert.Equal([2, 0], plane.Plane.ReadCounters().Servers.Select(each => each.ConnectErrors));
    }

    [Fact]
    public void Retry_leaves_a_database_server_that_has_lost_its_role()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var promoted = plane.Listen();
        var pool = UnreachablePool(0) with { SelectsByRole = true, Balancing = new() { Redispatch = Redispatch.Never, Retries = 100 } };
        plane.Plane.ReplacePool(pool);
        using var client = plane.Connect();
        WaitUntil(() => plane.Plane.ReadCounters().Servers.Any(each => each.ConnectErrors > 0), "the first attempt");

        plane.Plane.ReplacePool(pool with { Servers = [new PoolServer("s2", (IPEndPoint)promoted.LocalEndPoint!, 100)] });

        using var server = Accept(promoted);
        client.SendText("INSERT");
        server.Expect("INSERT");
    }

    [Theory]
    [Trait("Tier", "Full")]
    [InlineData(true)]
    [InlineData(false)]
    public void Paused_pool_holds_a_session_of_any_age_until_it_resumes(bool hasServer)
    {
        using var plane = new ProxyFixture(loops: 1);
        using var writer = plane.Listen();
        var pool = new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s2", (IPEndPoint)writer.LocalEndPoint!, 100)]);
        plane.Plane.ReplacePool(pool with { Servers = hasServer ? pool.Servers : [], IsPaused = true });
        using var client = plane.Connect();
        Assert.False(writer.Poll(RoleSettings.WriterGap + TimeSpan.FromSeconds(0.5), SelectMode.SelectRead));

        plane.Plane.ReplacePool(pool);

        using var server = Accept(writer);
        client.SendText("INSERT");
        server.Expect("INSERT");
    }

    private static ServerPool UnreachablePool(int retries) =>
        new("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", FreePort(), 100)]) { Balancing = new() { Retries = retries } };
}
