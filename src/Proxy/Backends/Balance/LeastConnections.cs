namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Picks the server with the fewest open sessions relative to its weight, counted across all event loops of the node. Ties are broken by
/// round robin, and idle servers tie whatever their weights. HAProxy <c>leastconn</c>.
/// </summary>
internal sealed class LeastConnections(BalancedServer[] servers, int next) : Balancer
{
    private int _start = servers.Length == 0 ? 0 : next % servers.Length;

    public override int Next => _start;

    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        BalancedServer? best = null;
        long bestLoad = 0;
        var bestIndex = 0;
        for (int step = 0, i = _start; step < servers.Length; step++, i = i + 1 == servers.Length ? 0 : i + 1)
        {
            var server = servers[i];
            if (!IsEligible(server, failed))
                continue;
            var load = server.OpenSessions is > 0 and var open ? open + 1 : 0;
            if (best is not null && load * best.Weight >= bestLoad * server.Weight)
                continue;
            (best, bestLoad, bestIndex) = (server, load, i);
        }

        if (best is not null)
            _start = bestIndex + 1 == servers.Length ? 0 : bestIndex + 1;
        return best;
    }
}
