using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Forwarding;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Tests.Link;

namespace HaActors.Net.Tests.Forwarding;

public sealed class ForwardScriptTests
{
    [Fact]
    public void Round_robin_rules_follow_server_weights()
    {
        var script = Script(
            Frontend("web", "app", ["10.0.0.1:80", "10.0.0.1:81"]),
            Pool("app", BalanceAlgorithm.RoundRobin, ("10.0.0.5:8080", 200), ("10.0.0.6:8080", 100)));

        Assert.Equal(
            [
                "add rule inet haactors_forward s0 meta l4proto { tcp, udp } counter name s0 dnat ip to 10.0.0.5:8080",
                "add rule inet haactors_forward s1 meta l4proto { tcp, udp } counter name s1 dnat ip to 10.0.0.6:8080",
                "add rule inet haactors_forward b0_4 numgen inc mod 3 vmap { 0 : goto s0, 1 : goto s1, 2 : goto s0 }",
                "add rule inet haactors_forward binds ip daddr 10.0.0.1 tcp dport { 80, "
                + "81 } tcp flags & (fin | syn | rst | ack) == syn counter name f0 goto b0_4",
                "add rule inet haactors_forward given ip daddr 10.0.0.1 tcp dport { 80, "
                + "81 } tcp flags & (fin | syn | rst | ack) == syn counter name f0 goto b0_4",
                "add rule inet haactors_forward in fib daddr type local jump binds",
                "add rule inet haactors_forward own fib daddr type local jump given",
                "add rule inet haactors_forward out ct status dnat meta nfproto ipv4 meta l4proto tcp ct original ip daddr 10.0.0.1 ct "
                + "original proto-dst { 80, 81 } masquerade",
                "add rule inet haactors_forward refuse ct status dnat accept",
                "add rule inet haactors_forward refuse ct direction reply accept",
                "add rule inet haactors_forward refuse ip daddr 10.0.0.1 tcp dport { 80, "
                + "81 } tcp flags & (fin | syn | rst | ack) == syn reject with tcp reset",
            ],
            Rules(script));
    }

    [Fact]
    public void Frontend_without_a_server_refuses_its_clients()
    {
        var rules = Rules(Script(Frontend("web", "app", ["10.0.0.1:80"])));

        Assert.DoesNotContain(
            rules, rule => rule.Contains("dnat ip", StringComparison.Ordinal) || rule.Contains("goto", StringComparison.Ordinal));
        Assert.Contains(
            "add rule inet haactors_forward refuse ip daddr 10.0.0.1 tcp dport { 80 } tcp flags & (fin | syn | rst | ack) == syn reject "
            + "with tcp reset", rules);
    }

    [Fact]
    public void Specific_bind_precedes_wildcard_bind()
    {
        var script = new ForwardScript("", [Frontend("any", "a", ["0.0.0.0:80"]), Frontend("one", "b", ["10.0.0.1:80"])], new[]
        {
            Pool("a", BalanceAlgorithm.Random, ("10.0.0.5:80", 1)), Pool("b", BalanceAlgorithm.Random, ("10.0.0.6:80", 1)),
        }.ToDictionary(pool => pool.Name));

        var binds = Rules(script)
            .Where(rule => rule.Contains(" binds ", StringComparison.Ordinal) && rule.Contains("goto", StringComparison.Ordinal))
            .ToArray();
        Assert.Equal(2, binds.Length);
        Assert.EndsWith("counter name f1 goto b1_4", binds[0], StringComparison.Ordinal);
        Assert.EndsWith("counter name f0 goto b0_4", binds[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Source_hash_with_preserved_client_address_also_forwards_packets_of_established_connections()
    {
        var settings = new BalanceSettings { SourceClient = true };
        var rules = Rules(
            Script(
                Frontend("web", "app", ["10.0.0.1:80"]),
                Pool("app", BalanceAlgorithm.Source, ("10.0.0.5:8080", 1)) with { Balancing = settings }));

        Assert.Contains("add rule inet haactors_forward binds ip daddr 10.0.0.1 tcp dport { 80 } counter name f0 goto b0_4", rules);
        Assert.Equal(
            [
                "add rule inet haactors_forward out ip saddr 10.0.0.5 tcp sport 8080 tcp flags & (fin | syn | rst | ack) != syn snat ip to "
                + "10.0.0.1:80",
            ],
            rules.Where(rule => rule.Contains(" out ", StringComparison.Ordinal)));

        // With round robin, each node would choose a different server. With two binds, the address that the client connected to is unknown.
        rules = Rules(
            Script(
                Frontend("web", "app", ["10.0.0.1:80", "10.0.0.1:81"]),
                Pool("app", BalanceAlgorithm.RoundRobin, ("10.0.0.5:8080", 1)) with { Balancing = settings }));
        Assert.Contains(
            "add rule inet haactors_forward binds ip daddr 10.0.0.1 tcp dport { 80, "
            + "81 } tcp flags & (fin | syn | rst | ack) == syn counter name f0 goto b0_4", rules);
        Assert.DoesNotContain(rules, rule => rule.Contains(" out ", StringComparison.Ordinal));
    }

    [Fact]
    public Task Kernel_accepts_every_rule_type_and_counters_start_at_zero() => TestNetworkNamespace.Run(() =>
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package libnftables1");
        using var library = new NftLibrary();
        foreach (var balance in new[] { BalanceAlgorithm.RoundRobin, BalanceAlgorithm.Random, BalanceAlgorithm.Source })
        {
            foreach (var sourceClient in new[] { true, false })
            {
                var pool = Pool(
                    "app", balance, ("10.0.0.5:80", 3), ("10.0.0.6:80", 256), ("[2001:db8::5]:80", 1), ("[2001:db8::6]:80", 1)) with
                {
                    Balancing = new BalanceSettings { SourceClient = sourceClient },
                };
                var script = new ForwardScript(
                    "",
                    [
                        Frontend(
                            "web",
                            "app",
                            ["10.0.0.1:80", "0.0.0.0:81", "[2001:db8::1]:80", "[::]:81"],
                            ["10.0.0.1:53", "0.0.0.0:54", "[2001:db8::1]:53", "[::]:54"]),
                     Frontend("one", "two", ["10.0.0.1:90", "[2001:db8::1]:90"]),
                    ],
                    new[] { pool, pool with { Name = "two" } }.ToDictionary(each => each.Name));
                Assert.True(library.TryRun(script.ToString(), out var refusal), refusal);
                var counts =
                    ForwardedConnectionTotals.Parse(new NftObjects(library.QuerySocket).ReadCounters("inet", ForwardScript.Table), script);
                Assert.Equal(10, counts.Count);
                Assert.All(counts.Values, count => Assert.Equal(0, count));
            }
        }
    });

    private static FrontendSettings Frontend(string name, string backend, string[] binds, string[]? udp = null) =>
        new(name, Endpoints(binds), backend, 1, new TrafficTimeouts(default, default, default))
        {
            Kernel = new KernelSettings(Endpoints(udp ?? [])),
        };

    private static ServerPool Pool(string name, BalanceAlgorithm balance, params (string Endpoint, int Weight)[] servers) =>
        new(name, balance, [.. servers.Select((server, i) => new PoolServer($"s{i}", IPEndPoint.Parse(server.Endpoint), server.Weight))]);

    private static ForwardScript Script(FrontendSettings frontend, params ServerPool[] pools) =>
        new("", [frontend], pools.ToDictionary(pool => pool.Name));

    private static string[] Rules(ForwardScript script) =>
        [.. script.ToString().Split('\n').Where(line => line.StartsWith("add rule", StringComparison.Ordinal))];

    private static ImmutableArray<IPEndPoint> Endpoints(string[] texts) => [.. texts.Select(IPEndPoint.Parse)];
}
