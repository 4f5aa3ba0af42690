using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Cache;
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

        async Task ReloadAsync()
        {
            Configure("", RandomSites.Create(random, expected.Count));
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
        Poll.Until(() => !login.Requests.IsEmpty, Timeout);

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
        Poll.Until(() => Plane.ReadCounters().Frontends[0].Sessions == 1, Timeout);
        var next = Read("\"a.test\" { to = @A, paths.\"/admin\".password-file = \"@USERS\" }");

        Plane.Apply(new([], next.Backends.ToImmutableDictionary(backend => backend.Name, PoolOf), next.Clients));
        await client.GetStream().WriteAsync("\r\n"u8.ToArray());

        Assert.StartsWith("HTTP/1.1 401", await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout));
    }

    [Theory]
    [InlineData("", "backup = on", "backup = on", "")]
    [InlineData("", "disabled = on", "disabled = on", "")]
    [InlineData("", "weight = 0", "weight = 0", "")]
    [InlineData("", "backup = on", "disabled = on", "backup = on")]
    [InlineData("backup = on", "disabled = on", "backup = on", "")]
    public void Server_that_a_reload_puts_into_service_does_not_join_the_previous_pool(string a, string b, string nextA, string nextB)
    {
        Assert.Equal("a", Assert.Single(PoolWith(a, b).WithHealthOf(PoolWith(nextA, nextB)).Servers).Name);

        ServerPool PoolWith(string first, string second) => PoolOf(Read("\"b.test\".to = @A", $$"""
            ha.frontends.sites-http.backend = app
            ha.backends.app.servers { a { address = @A, {{first}} }, b { address = @B, {{second}} } }
            """).Backends.Single(backend => backend.Name == "app"));
    }

    [Fact]
    public async Task Changed_client_lists_reach_a_frontend_that_has_not_changed()
    {
        const string site = "\"a.test\" { to = @A, allow = \"192.0.2.1\" }", forwarded = "X-Forwarded-For: 192.0.2.1";
        Configure(site);
        Assert.Equal(403, await StatusAsync("a.test/", forwarded));

        Configure(site, "ha.clients.trusted-proxies = [\"127.0.0.1\"]");

        Assert.Equal(200, await StatusAsync("a.test/", forwarded));
    }

    [Fact]
    public async Task Reload_compiles_only_the_changed_site_and_frees_the_removed_one()
    {
        const string kept = "\"a.test\" { to = @A, password-file = \"@USERS\" }\n";
        Configure(kept + "\"b.test\".to = @A\n\"c.test\" { to = @A, cache { } }");
        await GetAsync("c.test/");
        var before = new[] { "site-a_test", "site-b_test", "site-c_test" }.Select(Plane.Loops[0].Backends.Get).ToList();

        Configure(kept + "\"b.test\" { to = @B, headers.X-New = 1 }");

        Assert.Equal([false, true, true], before.Select(backend => backend.IsRetired));
        Poll.Until(() => Plane.ReadCounters().Backends.All(each => each.Backend != "site-c_test"), Timeout);
        Assert.Null(Plane.Loops[0].Layers.Get<CacheRegistry>().Find("site-c_test"));
    }

    [Fact]
    public async Task Request_that_waits_for_a_login_keeps_its_removed_backend()
    {
        var reloaded = new TaskCompletionSource();
        await using var login = new TestServer(_ => reloaded.Task);
        Configure("", $$"""
            ha.backends { login.servers = ["{{login.Endpoint}}"], blue.servers = [@A] }
            ha.frontends.sites-http { mode = http, backend = blue, rules = ["forward-auth login /"] }
            """);
        var status = StatusAsync("a.test/");
        Poll.Until(() => !login.Requests.IsEmpty, Timeout);

        Configure("", """
            ha.backends.green.servers = [@B]
            ha.frontends.sites-http { mode = http, backend = green, rules = ["deny 410"] }
            """);
        reloaded.SetResult();

        Assert.Equal(200, await status);
        Assert.Single(A.Requests);
    }

    private async Task<string> ProbeAsync(int probe)
    {
        var reply = await GetAsync(Probes[probe].Url, Probes[probe].Login);
        return $"{reply.Summary}, site {reply["X-Site"]}, frontend {reply["X-Frontend"]}";
    }

    private Task<string[]> ProbeAllAsync() => Task.WhenAll(Enumerable.Range(0, Probes.Length).Select(ProbeAsync));
}
