using System.Collections.Immutable;
using System.Net.Sockets;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>A request that waits for a server during a reload keeps its rules, and also its servers unless only those change.</summary>
public sealed class WaitingRequestTests : SiteProxyTest
{
    private readonly TaskCompletionSource _reloaded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static TheoryData<string> Reloads =>
    [
        "to = @B, timeout = 5m", "to = @B, paths.\"/a\".allow = \"::1\"", "to = @B, password-file = \"@USERS\"",
        "redirect = \"https://c.test\"",
    ];

    [Theory]
    [MemberData(nameof(Reloads))]
    public async Task Held_request_reaches_its_own_server_when_that_returns(string next)
    {
        using var restarting = new TcpListener(TestPorts.NextEndpoint());
        ConfigureSite($"to = \"{restarting.LocalEndpoint}\", cache {{ }}");
        var reloaded = Read($"\"a.test\" {{ {next} }}");
        var reply = GetAsync("a.test/");
        AwaitRefusal();

        Plane.Apply(new(reloaded.Frontends, reloaded.Backends.ToImmutableDictionary(backend => backend.Name, PoolOf), reloaded.Clients));
        restarting.Start();

        using var server = await restarting.AcceptSocketAsync().WaitAsync(Timeout);
        await server.ReceiveAsync(new byte[4096]);
        server.Send("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nown"u8);
        Assert.Equal("own", (await reply).Summary);
    }

    [Theory]
    [MemberData(nameof(Reloads))]
    public async Task Queued_request_keeps_its_server(string next)
    {
        await using var busy = CreateBusyServer();
        var (first, queued) = FillQueue(busy);

        ConfigureSite(next);
        _reloaded.SetResult();

        Assert.All(await Task.WhenAll(first, queued), reply => Assert.Equal("busy", reply.Summary));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("ha.sites.\"b.test\".to = @A", true)]
    [InlineData("ha.sites.\"a.test\".paths.\"~/a\".password-file = \"@USERS\"", false)]
    [InlineData("ha.frontends.sites-http.rules = [\"basic-auth @USERS\"]", false)]
    [InlineData("ha.clients.banned = [\"127.0.0.1\"]", false)]
    public async Task Held_request_follows_new_servers_unless_its_guards_change_too(string more, bool follows)
    {
        const string Paths = "paths.\"~/\" { to = @, headers.X = 1 }, paths.\"~/a\".headers.Y = 1";
        using var restarting = new TcpListener(TestPorts.NextEndpoint());
        ConfigureSite(Paths.Replace("@", $"\"{restarting.LocalEndpoint}\""));
        var reloaded = Read($"\"a.test\" {{ {Paths.Replace("@", "@B")} }}", more);
        var reply = GetAsync("a.test/a");
        AwaitRefusal();

        Plane.Apply(new(reloaded.Frontends, reloaded.Backends.ToImmutableDictionary(backend => backend.Name, PoolOf), reloaded.Clients));

        if (!follows)
        {
            restarting.Start();
            using var server = await restarting.AcceptSocketAsync().WaitAsync(Timeout);
            await server.ReceiveAsync(new byte[4096]);
            server.Send("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nown"u8);
        }

        Assert.Equal(follows ? "B /a" : "own", (await reply).Summary);
    }

    [Fact]
    public async Task Queued_request_does_not_block_the_queue_for_servers_that_it_may_not_use()
    {
        await using var busy = CreateBusyServer();
        var (first, queued) = FillQueue(busy);

        ConfigureSite($"{WithOneSlot(B)}, timeout = 5m");

        var later = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => GetAsync("a.test/")));
        Assert.All(later, reply => Assert.Equal("B /", reply.Summary));
        _reloaded.SetResult();
        Assert.All(await Task.WhenAll(first, queued), reply => Assert.Equal("busy", reply.Summary));
    }

    [Fact]
    public async Task Requests_of_both_configurations_share_the_slots_and_the_queue()
    {
        await using var busy = CreateBusyServer();
        var (first, queued) = FillQueue(busy);

        ConfigureSite($"{WithOneSlot(busy)}, password-file = \"@USERS\", headers.X-New = yes");
        var later = GetAsync("a.test/later", Alice);
        Poll.Until(() => Plane.ReadCounters().Backends.Any(backend => backend.Waiting == 2), Timeout);
        _reloaded.SetResult();

        Assert.Equal(["busy", "busy", "busyyes"], (await Task.WhenAll(first, queued, later)).Select(reply => reply.Body + reply["X-New"]));
    }

    [Fact]
    public async Task Queued_request_follows_the_health_of_its_servers()
    {
        await using var busy = CreateBusyServer();
        var site = $"\"a.test\" {{ to = [\"{busy.Endpoint}\", @B], backend {{ server-defaults.maxconn = 1, timeout-queue = 5m }}";
        var before = PoolOf(Read($"{site} }}").Backends[0]);
        Configure($"{site} }}");
        Plane.SetServers(before with { Servers = before.Servers.RemoveAll(server => server.Port == B.Endpoint.Port) });
        Plane.RunOnEveryLoop((_, _) => { });
        var (first, queued) = SendTwoRequests(busy);

        Configure($"{site}, password-file = \"@USERS\" }}");

        Assert.Equal("B /", (await queued).Summary);
        _reloaded.SetResult();
        await first;
    }

    [Fact]
    public async Task Queued_request_keeps_its_timeout()
    {
        await using var busy = new TestServer(context => context.Request.Path == "/" ? Task.Delay(300) : _reloaded.Task);
        var (first, queued) = FillQueue(busy);

        ConfigureSite($"{WithOneSlot(busy)}, backend.timeout-server = 10ms");
        _reloaded.SetResult();

        Assert.All(await Task.WhenAll(first, queued), reply => Assert.Equal(200, reply.Status));
    }

    private static string WithOneSlot(TestServer server) =>
        $"to = \"{server.Endpoint}\", backend {{ server-defaults.maxconn = 1, timeout-queue = 5m }}";

    private TestServer CreateBusyServer() => new(async context =>
    {
        await _reloaded.Task.WaitAsync(Timeout);
        await context.Response.WriteAsync("busy");
    });

    private (Task<Reply> First, Task<Reply> Queued) FillQueue(TestServer busy)
    {
        ConfigureSite(WithOneSlot(busy));
        return SendTwoRequests(busy);
    }

    private (Task<Reply> First, Task<Reply> Queued) SendTwoRequests(TestServer busy)
    {
        var first = GetAsync("a.test/first");
        Poll.Until(() => !busy.Requests.IsEmpty, Timeout);
        var queued = GetAsync("a.test/");
        Poll.Until(() => Plane.ReadCounters().Backends.Any(backend => backend.Waiting == 1), Timeout);
        return (first, queued);
    }

    private void ConfigureSite(string site) => Configure($"\"a.test\" {{ {site} }}");

    private void AwaitRefusal() => Poll.Until(
        () => Plane.ReadCounters().Backends.SelectMany(backend => backend.Servers).Any(server => server.ConnectErrors > 0), Timeout);
}
