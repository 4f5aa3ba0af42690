using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>A request that waits for a server during a reload never reaches the new servers with the old rules.</summary>
public sealed class WaitingRequestTests : SiteProxyTest
{
    private readonly TaskCompletionSource _reloaded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static TheoryData<string, string> Reloads => new()
    {
        { "to = @B", "B /" },
        { "to = @B, password-file = \"@USERS\"", "401" },
        { "redirect = \"https://c.test\"", "308 https://c.test/" },
    };

    [Theory]
    [MemberData(nameof(Reloads))]
    public async Task Held_request_is_routed_again(string next, string expected)
    {
        ConfigureSite($"to = \"{TestPorts.NextEndpoint()}\"");
        var reply = GetAsync("a.test/");
        AwaitRefusal();

        ConfigureSite(next);

        Assert.Equal(expected, (await reply).Summary);
    }

    [Theory]
    [MemberData(nameof(Reloads))]
    public async Task Request_that_is_held_for_the_cache_is_routed_again(string next, string expected)
    {
        ConfigureSite($"to = \"{TestPorts.NextEndpoint()}\", cache {{ }}");
        var replies = Task.WhenAll(GetAsync("a.test/"), GetAsync("a.test/"));
        AwaitRefusal();

        ConfigureSite(next.StartsWith("to", StringComparison.Ordinal) ? $"{next}, cache {{ }}" : next);

        Assert.All(await replies, reply => Assert.Equal(expected, reply.Summary));
    }

    [Theory]
    [MemberData(nameof(Reloads))]
    public async Task Queued_request_is_routed_again(string next, string expected)
    {
        await using var busy = CreateBusyServer();
        var (first, queued) = FillQueue(busy);

        ConfigureSite(next);

        Assert.Equal(expected, (await queued).Summary);
        _reloaded.SetResult();
        Assert.Equal("busy", (await first).Summary);
    }

    [Fact]
    public async Task Queued_request_is_routed_again_if_a_backup_takes_over()
    {
        await using var busy = CreateBusyServer();
        const string frontend = "ha.frontends.sites-http.backend = app";
        var app = $"{frontend}\nha.backends.app {{ timeout-queue = 5m, servers.a {{ address = \"{busy.Endpoint}\", maxconn = 1 }}\n"
            + "servers.b { address = @B, backup = on }";
        Configure("\"b.test\".to = @A", $"{app} }}");
        var (first, queued) = SendTwoRequests(busy);

        Configure("\"b.test\".to = @A", $"{app}, servers.a.disabled = on, rules = [\"deny 410\"] }}");

        Assert.Equal("410", (await queued).Summary);
        _reloaded.SetResult();
        await first;
    }

    [Fact]
    public async Task Request_that_is_routed_again_gets_the_new_error_page()
    {
        await using var busy = CreateBusyServer();
        var (first, queued) = FillQueue(busy);
        var page = Files.Write("403.html", "<html>closed</html>");

        Configure("\"a.test\" { to = @B, allow = \"192.0.2.1\" }", $"ha.frontends.sites-http.error-files.403 = \"{page}\"");

        Assert.Equal("<html>closed</html>", (await queued).Body);
        _reloaded.SetResult();
        await first;
    }

    [Fact]
    public async Task Queued_request_keeps_its_place_and_its_rules_if_the_servers_stay()
    {
        await using var busy = CreateBusyServer();
        var (first, queued) = FillQueue(busy);

        ConfigureSite($"{WithOneSlot(busy)}, password-file = \"@USERS\"");
        _reloaded.SetResult();

        Assert.All(await Task.WhenAll(first, queued), reply => Assert.Equal("busy", reply.Summary));
    }

    [Theory]
    [MemberData(nameof(Reloads))]
    public async Task Second_attempt_is_routed_again(string next, string expected)
    {
        await using var crashing = new TestServer(async context =>
        {
            await _reloaded.Task.WaitAsync(Timeout);
            context.Abort();
        });
        ConfigureSite($"to = \"{crashing.Endpoint}\"");
        var reply = GetAsync("a.test/");
        Assert.True(SpinWait.SpinUntil(() => !crashing.Requests.IsEmpty, Timeout));

        ConfigureSite(next);
        _reloaded.SetResult();

        Assert.Equal(expected, (await reply).Summary);
    }

    [Fact]
    public async Task Request_that_is_held_for_a_login_service_is_routed_again()
    {
        const string rule = "ha.frontends.sites-http.rules = [\"forward-auth login /\"]";
        Configure("\"a.test\".to = @A", $"ha.backends.login {{ servers = [\"{TestPorts.NextEndpoint()}\"], retries = 50 }}\n{rule}");
        var reply = GetAsync("a.test/");
        AwaitRefusal();

        Configure("\"a.test\".to = @A", $"ha.backends.login.servers = [@B]\n{rule}");

        Assert.Equal("A /", (await reply).Summary);
        Assert.Single(B.Requests);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("backend.max-body-size = 1k", "backend.max-body-size = 1k")]
    [InlineData("buffer-requests = on", "")]
    [InlineData("", "buffer-requests = on")]
    public async Task Upload_that_is_routed_again_arrives_whole_and_is_counted_once(string before, string after)
    {
        const string request = "POST / HTTP/1.1\r\nHost: a.test\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
        var body = new string('x', 900);
        var bytes = Encoding.ASCII.GetBytes($"{request}{body.Length:x}\r\n{body}\r\n0\r\n\r\n");
        ConfigureSite($"to = \"{TestPorts.NextEndpoint()}\"\n{before}");
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        await client.GetStream().WriteAsync(bytes);
        AwaitRefusal();

        ConfigureSite($"to = @B\n{after}");

        Assert.StartsWith("HTTP/1.1 200", await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout));
        Assert.Equal(body, Assert.Single(B.Requests).Body);
        Assert.Equal(bytes.Length, Plane.ReadCounters().Frontends[0].BytesIn);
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
        Assert.True(SpinWait.SpinUntil(() => !busy.Requests.IsEmpty, Timeout));
        var queued = GetAsync("a.test/");
        Assert.True(SpinWait.SpinUntil(() => Plane.ReadCounters().Backends.Any(backend => backend.Waiting == 1), Timeout));
        return (first, queued);
    }

    private void ConfigureSite(string site) => Configure($"\"a.test\" {{ {site} }}");

    private void AwaitRefusal() => Assert.True(SpinWait.SpinUntil(
        () => Plane.ReadCounters().Backends.SelectMany(backend => backend.Servers).Any(server => server.ConnectErrors > 0), Timeout));
}
