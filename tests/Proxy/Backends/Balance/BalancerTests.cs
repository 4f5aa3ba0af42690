using System.Net;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Backends.Balance;

namespace HaActors.Proxy.Tests.Backends.Balance;

public sealed class BalancerTests
{
    [Theory]
    [InlineData(BalanceAlgorithm.RoundRobin, new[] { 1, 1, 1 }, "012012")]
    [InlineData(BalanceAlgorithm.RoundRobin, new[] { 100, 100 }, "0101")]
    [InlineData(BalanceAlgorithm.RoundRobin, new[] { 5, 1, 1 }, "0010200" + "0010200")]
    [InlineData(BalanceAlgorithm.RoundRobin, new[] { 7 }, "000")]
    [InlineData(BalanceAlgorithm.StaticRoundRobin, new[] { 100, 100 }, "0101")]
    [InlineData(BalanceAlgorithm.StaticRoundRobin, new[] { 10, 2, 2 }, "0010200" + "0010200")]
    [InlineData(BalanceAlgorithm.LeastConnections, new[] { 1, 1, 1 }, "012012")]
    [InlineData(BalanceAlgorithm.LeastConnections, new[] { 5, 1 }, "0101")]
    [InlineData(BalanceAlgorithm.LeastBusy, new[] { 5, 1, 1 }, "0010200" + "0010200")]
    [InlineData(BalanceAlgorithm.First, new[] { 1, 100 }, "000")]
    public void Each_algorithm_picks_servers_in_the_expected_order_when_no_sessions_stay_open(
        BalanceAlgorithm algorithm, int[] weights, string picks)
    {
        var set = new Servers(algorithm, weights);

        Assert.Equal(picks, string.Concat(picks.Select(_ => set.Pick())));
    }

    [Theory]
    [InlineData(BalanceAlgorithm.RoundRobin)]
    [InlineData(BalanceAlgorithm.StaticRoundRobin)]
    public void One_round_gives_each_server_as_many_picks_as_its_weight(BalanceAlgorithm algorithm)
    {
        int[] weights = [256, 1, 100, 17];
        var set = new Servers(algorithm, weights);

        var picks = new int[weights.Length];
        for (var i = 0; i < weights.Sum(); i++)
            picks[set.Pick()]++;

        Assert.Equal(weights, picks);
    }

    [Theory]
    [InlineData(BalanceAlgorithm.LeastConnections, 0.02)]
    [InlineData(BalanceAlgorithm.Random, 0.1)]
    [InlineData(BalanceAlgorithm.Source, 0.1)]
    public void Open_sessions_are_distributed_in_proportion_to_server_weights(BalanceAlgorithm algorithm, double tolerance)
    {
        int[] weights = [100, 200, 50, 150];
        var set = new Servers(algorithm, weights);
        var random = new Random(1);

        const int sessions = 20_000;
        for (var i = 0; i < sessions; i++)
            set.Open(set.Pick((ulong)random.NextInt64()));

        for (var i = 0; i < weights.Length; i++)
        {
            var share = (double)weights[i] / weights.Sum() * sessions;
            Assert.InRange(set.OpenAt(i), share * (1 - tolerance), share * (1 + tolerance));
        }
    }

    [Fact]
    public void Balance_first_fills_one_server_before_using_the_next()
    {
        var set = new Servers(BalanceAlgorithm.First, [1, 1, 1], maxConnections: 2);

        Assert.Equal("001122", string.Concat(Enumerable.Range(0, 6).Select(_ => set.Open(set.Pick()))));
        Assert.Equal(-1, set.Pick());
    }

    [Theory]
    [InlineData(BalanceAlgorithm.RoundRobin)]
    [InlineData(BalanceAlgorithm.StaticRoundRobin)]
    [InlineData(BalanceAlgorithm.LeastConnections)]
    [InlineData(BalanceAlgorithm.First)]
    [InlineData(BalanceAlgorithm.Random)]
    public void Full_servers_are_skipped(BalanceAlgorithm algorithm)
    {
        var set = new Servers(algorithm, [256, 1, 1], maxConnections: 1);

        int[] picks = [.. Enumerable.Range(0, 3).Select(_ => set.Open(set.Pick()))];

        Assert.Equal([0, 1, 2], picks.Order());
        Assert.Equal(-1, set.Pick());
    }

    [Fact]
    public void Source_hash_picks_the_same_server_even_when_that_server_is_full()
    {
        var set = new Servers(BalanceAlgorithm.Source, [1, 1], maxConnections: 1);
        var first = set.Open(set.Pick(hash: 7));

        Assert.Equal(first, set.Pick(hash: 7));
    }

    [Theory]
    [InlineData(BalanceAlgorithm.RoundRobin)]
    [InlineData(BalanceAlgorithm.StaticRoundRobin)]
    [InlineData(BalanceAlgorithm.LeastConnections)]
    [InlineData(BalanceAlgorithm.First)]
    [InlineData(BalanceAlgorithm.Random)]
    [InlineData(BalanceAlgorithm.Source)]
    public void Failed_server_is_never_picked(BalanceAlgorithm algorithm)
    {
        var set = new Servers(algorithm, [256, 1]);
        for (ulong hash = 0; hash < 5; hash++)
            Assert.Equal(1, set.Pick(hash, failed: 0));

        Assert.Equal(-1, new Servers(algorithm, [3]).Pick(failed: 0));
        Assert.Equal(-1, new Servers(algorithm, []).Pick());
    }

    [Fact]
    public void Hash_balance_factor_spreads_sessions_with_the_same_hash_over_several_servers()
    {
        var set = new Servers(BalanceAlgorithm.Uri, [100, 100, 100, 100], balanceFactor: 125);

        for (var i = 0; i < 400; i++)
            set.Open(set.Pick(hash: 42));

        Assert.All(Enumerable.Range(0, 4), i => Assert.InRange(set.OpenAt(i), 25, 125));
        Assert.Equal(125, Enumerable.Range(0, 4).Max(set.OpenAt));
    }

    [Theory]
    [InlineData(BalanceAlgorithm.RoundRobin, "21")]
    [InlineData(BalanceAlgorithm.StaticRoundRobin, "21")]
    [InlineData(BalanceAlgorithm.LeastConnections, "12")]
    public void Weight_change_does_not_restart_the_server_rotation(BalanceAlgorithm algorithm, string picks)
    {
        var set = new Servers(algorithm, [100, 100, 100]);
        Assert.Equal(0, set.Pick());
        set.Weights([100, 90, 100]);

        Assert.Equal(picks, $"{set.Pick()}{set.Pick()}");
    }

    /// <summary>Servers s0, s1 … of a loop that never runs.</summary>
    private sealed class Servers
    {
        private readonly LoopServer[] _servers;
        private readonly Func<Balancer> _create;
        private readonly int _maxConnections;
        private Balancer? _balancer;

        public Servers(BalanceAlgorithm algorithm, int[] weights, int maxConnections = 0, int balanceFactor = 0)
        {
            _maxConnections = maxConnections;
            var pool = new ServerPool("app", algorithm, []) { Balancing = new() { HashBalanceFactor = balanceFactor } };
            var backend = new LoopBackend(null!, "app");
            _servers =
            [
                .. weights.Select((_, i) =>
                    new LoopServer(backend, $"s{i}", new ServerLoad(1, new()), new CounterCell(ServerCounter.Count), 0)),
            ];
            Apply(weights);
            _create = () => Balancer.Create(
                pool, _servers, new MaglevTable([.. _servers.Select(each => (each.Name, each.Weight))]), _balancer?.Next ?? 0);
            _balancer = _create();
        }

        public void Weights(int[] weights)
        {
            Apply(weights);
            _balancer = _create();
        }

        public int Pick(ulong hash = 0, int failed = -1) =>
            Array.IndexOf(_servers, _balancer!.Pick(hash, failed < 0 ? [] : [_servers[failed]]));

        public int Open(int server)
        {
            Assert.True(_servers[server].TryAcquireSlot());
            return server;
        }

        public long OpenAt(int server) => _servers[server].Load.Open;

        private void Apply(int[] weights)
        {
            for (var i = 0; i < weights.Length; i++)
            {
                _servers[i].Apply(
                    new PoolServer($"s{i}", new IPEndPoint(IPAddress.Loopback, 1), weights[i]) { MaxConnections = _maxConnections },
                    tls: null);
            }
        }
    }
}
