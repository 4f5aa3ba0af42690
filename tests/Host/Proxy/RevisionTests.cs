using System.Collections.Concurrent;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>A request sees exactly one configuration.</summary>
public sealed class RevisionTests : SiteProxyTest
{
    private static readonly (string Url, string Login)[] Probes = RandomSites.Probes;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Every_response_during_random_reloads_is_that_of_the_old_or_the_new_configuration(int seed)
    {
        var random = new Random(seed);
        var expected = new List<string[]>();
        var seen = new ConcurrentQueue<(int Probe, int First, int Last, string Response)>();
        int begun = 0, committed = 0;
        using var stop = new CancellationTokenSource();
        await ReloadAsync();
        var clients = Enumerable.Range(0, 3).Select(client => Task.Run(async () =>
        {
            for (var i = client * 5; !stop.IsCancellationRequested; i++)
            {
                var first = Volatile.Read(ref committed);
                var response = await ProbeAsync(i % Probes.Length);
                seen.Enqueue((i % Probes.Length, first, Volatile.Read(ref begun), response));
            }
        })).ToList();

        for (var revision = 1; revision <= 8; revision++)
        {
            Volatile.Write(ref begun, revision);
            await ReloadAsync();
            Volatile.Write(ref committed, revision);
        }

        await stop.CancelAsync();
        await Task.WhenAll(clients);
        Assert.Contains(seen, each => each.First != each.Last);
        Assert.All(seen, each => Assert.Contains(each.Response, expected[each.First..(each.Last + 1)].Select(all => all[each.Probe])));

        // Like the actors, this applies backends and frontends one by one, in any order. Clients get a turn after each.
        async Task ReloadAsync()
        {
            var services = Read("", RandomSites.Create(random, expected.Count));
            Action[] steps =
            [
                .. services.Backends.Select(backend => (Action)(() => Plane.ReplacePool(PoolOf(backend)))),
                .. services.Frontends.Select(frontend => (Action)(() => Plane.OpenFrontend(frontend))),
            ];
            random.Shuffle(steps);
            Plane.BeginRevision();
            foreach (var step in steps)
            {
                step();
                if (expected.Count > 0)
                    Assert.Equal(expected[^1], await ProbeAllAsync());
            }

            Plane.CommitRevision();
            expected.Add(await ProbeAllAsync());
        }
    }

    [Fact]
    public async Task Request_that_waits_for_a_login_during_a_reload_passes_the_rules_of_one_configuration()
    {
        var reloaded = new TaskCompletionSource();
        await using var login = new TestServer(_ => reloaded.Task);
        var more = $"ha.backends.login.servers = [\"{login.Endpoint}\"]\nha.frontends.sites-http.rules = [\"forward-auth login /\"]";
        Configure("\"a.test\" { to = @A, password-file = \"@USERS\" }", more);
        var status = StatusAsync("a.test/admin");
        Assert.True(SpinWait.SpinUntil(() => !login.Requests.IsEmpty, Timeout));

        Configure("\"a.test\" { to = @A, paths.\"/admin\".password-file = \"@USERS\" }", more);
        reloaded.SetResult();

        Assert.Equal(401, await status);
    }

    [Fact]
    public async Task Client_of_a_removed_frontend_still_passes_the_rules_that_belong_to_it()
    {
        Configure("\"a.test\" { to = @A, password-file = \"@USERS\" }");
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        await client.GetStream().WriteAsync("GET /admin HTTP/1.0\r\nHost: a.test\r\n"u8.ToArray());
        Assert.True(SpinWait.SpinUntil(() => Plane.ReadCounters().Frontends[0].Sessions == 1, Timeout));
        var next = Read("\"a.test\" { to = @A, paths.\"/admin\".password-file = \"@USERS\" }");

        Plane.BeginRevision();
        foreach (var backend in next.Backends)
            Plane.ReplacePool(PoolOf(backend));
        Plane.CloseFrontend(SiteSettings.PlainFrontend);
        Plane.CommitRevision();
        await client.GetStream().WriteAsync("\r\n"u8.ToArray());

        Assert.StartsWith("HTTP/1.1 401", await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout));
    }

    [Fact]
    public async Task Server_that_fails_while_a_revision_is_open_leaves_the_active_pool()
    {
        Configure("\"a.test\".to = [@A, @B]");
        var next = PoolOf(Read("\"a.test\" { to = [@A, @B], password-file = \"@USERS\" }").Backends[0]);

        Plane.BeginRevision();
        Plane.ReplacePool(next with { Servers = next.Servers.RemoveAt(0) });

        for (var i = 0; i < 8; i++)
            Assert.Equal("B /", (await GetAsync("a.test/")).Summary);
    }

    [Fact]
    public void Pool_that_waits_for_its_revision_does_not_begin_an_outage()
    {
        Configure("\"a.test\".to = @A");
        var next = PoolOf(Read("\"a.test\".redirect = \"https://c.test\"").Backends[0]);
        var outage = Plane.Loops[0].Backends.Get(next.Name).FailoverPolicy!.Outage;

        Plane.BeginRevision();
        Plane.ReplacePool(next);

        Assert.False(outage.IsOngoing);
    }

    [Theory]
    [InlineData("", "backup = on", "backup = on", "")]
    [InlineData("", "disabled = on", "disabled = on", "")]
    [InlineData("", "weight = 0", "weight = 0", "")]
    [InlineData("", "backup = on", "disabled = on", "backup = on")]
    public async Task Server_that_a_revision_puts_into_service_waits_for_its_rules(string a, string b, string nextA, string nextB)
    {
        Configure("\"b.test\".to = @A", BackendWith(a, b));

        Prepare("\"b.test\".to = @A", $"{BackendWith(nextA, nextB)}\nha.backends.app.rules = [\"deny 410\"]");
        Plane.RunOnEveryLoop((_, _) => { });

        for (var i = 0; i < 4; i++)
            Assert.Equal("A /", (await GetAsync("a.test/")).Summary);

        static string BackendWith(string first, string second) => "ha.frontends.sites-http.backend = app\n"
            + $"ha.backends.app.servers {{ a {{ address = @A\n{first} }}, b {{ address = @B\n{second} }} }}";
    }

    [Fact]
    public async Task Client_lists_change_together_with_the_rules()
    {
        const string forwarded = "X-Forwarded-For: 192.0.2.1";
        Configure("\"a.test\" { to = @A, allow = \"127.0.0.1\" }");

        Prepare("\"a.test\" { to = @B, allow = \"192.0.2.1\" }", "ha.clients.trusted-proxies = [\"127.0.0.1\"]");
        Assert.Equal("A /", (await GetAsync("a.test/", forwarded)).Summary);

        Plane.CommitRevision();
        Assert.Equal("B /", (await GetAsync("a.test/", forwarded)).Summary);
    }

    [Fact]
    public async Task Frontend_that_a_revision_could_not_replace_gets_its_client_lists()
    {
        Configure("\"a.test\" { to = @A, allow = \"192.0.2.1\" }");

        Plane.BeginRevision();
        Plane.SetClientLists(ClientLists.None with { TrustedProxies = [new(Endpoint.Address, 32)] });
        Plane.CommitRevision();

        Assert.Equal(200, await StatusAsync("a.test/", "X-Forwarded-For: 192.0.2.1"));
    }

    [Fact]
    public async Task Request_that_waits_for_a_login_is_routed_again_if_no_backend_keeps_its_name()
    {
        var reloaded = new TaskCompletionSource();
        await using var login = new TestServer(_ => reloaded.Task);
        Configure("", $$"""
            ha.backends { login.servers = ["{{login.Endpoint}}"], blue.servers = [@A] }
            ha.frontends.sites-http { mode = http, backend = blue, rules = ["forward-auth login /"] }
            """);
        var status = StatusAsync("a.test/");
        Assert.True(SpinWait.SpinUntil(() => !login.Requests.IsEmpty, Timeout));

        Configure("", """
            ha.backends.green.servers = [@B]
            ha.frontends.sites-http { mode = http, backend = green, rules = ["deny 410"] }
            """);
        reloaded.SetResult();

        Assert.Equal(410, await status);
    }

    private async Task<string> ProbeAsync(int probe)
    {
        var reply = await GetAsync(Probes[probe].Url, Probes[probe].Login);
        return $"{reply.Summary}, site {reply["X-Site"]}, frontend {reply["X-Frontend"]}";
    }

    private Task<string[]> ProbeAllAsync() => Task.WhenAll(Enumerable.Range(0, Probes.Length).Select(ProbeAsync));
}
