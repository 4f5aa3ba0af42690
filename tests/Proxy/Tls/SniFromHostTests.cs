using System.Net;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>Tests <c>tls.sni-from-host</c>.</summary>
public sealed class SniFromHostTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly ProxyFixture _proxy = new(loops: 1, http: new HttpSettings());
    private readonly List<NameEchoServer> _servers = [];

    private long FailedVisits => _proxy.Plane.ReadCounters().Backends.Single().Exchanges.FailedVisits;

    public void Dispose()
    {
        _proxy.Dispose();
        _servers.ForEach(server => server.Dispose());
        _ca.Dispose();
    }

    [Theory]
    [InlineData("a.test", "a.test")]
    [InlineData("B.Test.:8443", "b.test")]
    [InlineData("192.0.2.1:80", "fixed.test")]
    [InlineData("[2001:db8::1]:80", "fixed.test")]
    [InlineData(".test", "fixed.test")]
    [InlineData(null, "fixed.test")]
    public void Server_gets_the_host_name_or_else_the_fixed_name(string? host, string expected)
    {
        UseServers(count: 1);

        Assert.StartsWith($"200 {expected} ", Get(host));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Certificate_must_match_the_host_even_after_another_name_has_worked(bool closesConnections)
    {
        UseServers(count: 1, http: new HttpPoolSettings { ServerClose = closesConnections });

        Assert.Equal(["200", "200", "503", "200"], new[] { "a.test", "a.test", "c.test", "a.test" }.Select(host => Get(host)[..3]));
    }

    [Fact]
    public void Connection_is_reused_only_for_its_own_name()
    {
        UseServers(count: 1);

        Assert.Equal(
            ["200 a.test 1", "200 b.test 2", "200 fixed.test 3", "200 a.test 1", "200 b.test 2", "200 fixed.test 3"],
            new[] { "a.test", "b.test", "192.0.2.1", "a.test:80", "b.test", "192.0.2.2" }.Select(Get));
    }

    [Fact]
    public void Invented_hosts_do_not_grow_the_pool_or_displace_a_busy_name()
    {
        UseServers(count: 1, verifies: false);

        for (var i = 0; i < 30; i++)
        {
            Assert.Equal("200 a.test 1", Get("a.test"));
            Assert.StartsWith($"200 n{i}.test ", Get($"n{i}.test"));
        }

        ProxyFixture.WaitUntil(() => _servers[0].OpenConnections <= 8, "the surplus connections close");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Refusal_of_a_name_that_has_never_worked_counts_against_nothing(bool usesFailover)
    {
        UseServers(count: 2, usesFailover: usesFailover);

        Assert.All(Enumerable.Range(0, 5), i => Assert.StartsWith("503", Get($"n{i}.test")));

        Assert.All(_proxy.Plane.ReadCounters().Servers, server => Assert.True(
            server is { ConnectErrors: 0, HandshakeErrors: 0, ErrorsInARow: 0, BadAnswersInARow: 0, Suspicion: null }, $"{server}"));
        Assert.Equal(0, FailedVisits);
        Assert.Equal(0, _proxy.Plane.ReadCounters().Backends.Single().Exchanges.Answers[4]);
        Assert.All(_servers, server => Assert.Equal(5, server.Connections));
    }

    [Fact]
    public void Refusal_of_requests_without_a_name_counts_against_nothing_if_they_have_never_worked()
    {
        UseServers(count: 1);
        Assert.StartsWith("200", Get("a.test"));
        _servers[0].RefusesAll = true;

        Assert.StartsWith("503", Get("192.0.2.1"));

        Assert.StartsWith("200", Get("a.test"));
        Assert.Equal((0L, 0L), (_proxy.Server("s0").ConnectErrors, FailedVisits));
    }

    [Fact]
    public void Refusal_of_a_name_that_has_worked_counts()
    {
        UseServers(count: 1, http: new HttpPoolSettings { ServerClose = true }, retries: 0);
        Assert.StartsWith("200", Get("a.test"));

        _servers[0].RefusesAll = true;

        Assert.StartsWith("503", Get("a.test"));
        ProxyFixture.WaitUntil(() => FailedVisits == 1, "the visit is counted");
        Assert.Equal((1, 1), (_proxy.Server("s0").ConnectErrors, _proxy.Server("s0").HandshakeErrors));
    }

    [Fact]
    public void Dropped_name_counts_against_nothing_once_another_name_has_been_served()
    {
        UseServers(count: 1, http: new HttpPoolSettings { ServerClose = true }, retries: 0);
        Assert.Equal(["200", "200"], [Get("a.test")[..3], Get("b.test")[..3]]);
        _servers[0].RefusesAll = true;
        Get("b.test");
        _servers[0].RefusesAll = false;
        Get("a.test");
        var errors = _proxy.Server("s0").ConnectErrors;
        _servers[0].RefusesAll = true;

        Assert.StartsWith("503", Get("b.test"));
        Assert.Equal(errors, _proxy.Server("s0").ConnectErrors);
        Assert.StartsWith("503", Get("a.test"));
        Assert.Equal(errors + 1, _proxy.Server("s0").ConnectErrors);
    }

    [Theory]
    [InlineData("b", true, 0, true)]
    [InlineData("b", false, 0, false)]
    [InlineData("b b", true, 9_000, true)]
    [InlineData("b b", true, 10_000, false)]
    [InlineData("b c", true, 0, true)]
    [InlineData("b c a", true, 0, false)]
    public void Refusal_without_proof_counts_against_the_name_only_while_others_may_work(
        string refused, bool isExplicit, int interval, bool blamesName)
    {
        var accepted = new AcceptedHosts();
        // The names must not displace each other.
        var hosts = Enumerable.Range(0, 100).Select(i => HostOf($"n{i}.test")).DistinctBy(host => host.Hash & 0xff).Take(3).ToList();
        hosts.ForEach(accepted.Add);

        var results = refused.Split(' ').Select((name, i) => accepted.TryBlame(hosts[name[0] - 'a'], isExplicit, i * interval)).ToList();

        Assert.Equal(blamesName, results[^1]);

        static RequestHost HostOf(string name)
        {
            var host = new RequestHost();
            host.Set(Encoding.ASCII.GetBytes(name));
            return host;
        }
    }

    [Fact]
    public void New_name_reaches_the_server_that_accepts_it()
    {
        UseServers(count: 2);
        _servers[0].RefusesAll = true;

        Assert.All(["a.test", "b.test", "a.test", "b.test"], host => Assert.StartsWith($"200 {host}", Get(host)));
        Assert.Equal(0, _proxy.Server("s0").ConnectErrors);
    }

    private void UseServers(int count, bool verifies = true, HttpPoolSettings? http = null, bool usesFailover = false, int retries = 3)
    {
        var certificate = _ca.Issue("a.test", extraNames: ["b.test", "fixed.test"]);
        _servers.AddRange(Enumerable.Range(0, count).Select(_ => new NameEchoServer(certificate)));
        var servers = _servers.Select((server, i) => new PoolServer($"s{i}", (IPEndPoint)server.Endpoint, 1));
        _proxy.Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, [.. servers])
        {
            Tls = new TlsServerSettings("fixed.test", verifies, _ca.CaFile) { SendsRequestHost = true },
            Http = (http ?? new HttpPoolSettings()) with { IdleTimeout = ProxyFixture.TestTimeout * 10 },
            Balancing = new() { Retries = retries, Redispatch = Redispatch.Each, Failover = usesFailover ? new(true, true) : null },
        });
    }

    /// <summary>Returns the status and the body.</summary>
    private string Get(string? host)
    {
        using var client = _proxy.Connect();
        client.SendText(host is null ? "GET / HTTP/1.0\r\n\r\n" : $"GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        var response = client.ReceiveToEnd();
        return $"{response.Split(' ')[1]} {response.Split("\r\n\r\n")[1]}";
    }
}
