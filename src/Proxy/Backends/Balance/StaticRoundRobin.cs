namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Round robin over a precomputed list, so the cost of a pick does not depend on the number of servers. HAProxy <c>static-rr</c>.
/// </summary>
internal sealed class StaticRoundRobin : Balancer
{
    private readonly BalancedServer[] _order;
    private int _next;

    public StaticRoundRobin(BalancedServer[] servers, int next)
    {
        _order = BuildRotation(servers);
        _next = _order.Length == 0 ? 0 : next % _order.Length;
    }

    public override int Next => _next;

    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        for (var i = 0; i < _order.Length; i++)
        {
            var server = _order[_next];
            _next = _next + 1 == _order.Length ? 0 : _next + 1;
            if (IsEligible(server, failed))
                return server;
        }

        return null;
    }

    /// <summary>
    /// Builds one rotation in which each server appears in proportion to its weight, spread as evenly as by smooth round robin.
    /// </summary>
    private static BalancedServer[] BuildRotation(BalancedServer[] servers)
    {
        var divisor = servers.Aggregate(0, (known, server) => GreatestCommonDivisor(known, server.Weight));
        var scores = new int[servers.Length];
        var order = new BalancedServer[divisor == 0 ? 0 : servers.Sum(server => server.Weight) / divisor];
        for (var pick = 0; pick < order.Length; pick++)
        {
            var best = 0;
            for (var i = 0; i < servers.Length; i++)
            {
                scores[i] += servers[i].Weight / divisor;
                if (scores[i] > scores[best])
                    best = i;
            }

            scores[best] -= order.Length;
            order[pick] = servers[best];
        }

        return order;
    }

    private static int GreatestCommonDivisor(int a, int b) => b == 0 ? a : GreatestCommonDivisor(b, a % b);
}
