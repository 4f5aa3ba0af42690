namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Draws several servers at random, in proportion to their weights, and picks the one with the fewest sessions relative to its weight.
/// Nodes do not know each other's session counts, so with leastconn they would all choose the same idle server; the random draw avoids
/// that. HAProxy <c>random(draws)</c>.
/// </summary>
internal sealed class RandomBalancer : Balancer
{
    private readonly BalancedServer[] _servers;
    private readonly int[] _cumulativeWeights;
    private readonly int _draws;
    private ulong _state;

    /// <param name="draws">1-64.</param>
    public RandomBalancer(BalancedServer[] servers, int draws)
    {
        (_servers, _draws) = (servers, draws);
        _state = (ulong)Random.Shared.NextInt64() | 1;
        _cumulativeWeights = new int[servers.Length];
        for (int i = 0, sum = 0; i < servers.Length; i++)
            _cumulativeWeights[i] = sum += servers[i].Weight;
    }

    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        BalancedServer? best = null;
        for (var draw = 0; draw < _draws && _servers.Length > 0; draw++)
        {
            var server = DrawServer();
            if (IsEligible(server, failed) && (best is null || IsLessLoaded(server, best)))
                best = server;
        }

        return best ?? FindLeastLoaded(failed);
    }

    // The fallback when every randomly drawn server was full or had just failed. Other servers may still have a free slot.
    private BalancedServer? FindLeastLoaded(ReadOnlySpan<BalancedServer> failed)
    {
        BalancedServer? best = null;
        foreach (var server in _servers)
        {
            if (IsEligible(server, failed) && (best is null || IsLessLoaded(server, best)))
                best = server;
        }

        return best;
    }

    private BalancedServer DrawServer()
    {
        // The xorshift64* generator (Marsaglia; Vigna) is random enough to spread load and takes only a few instructions.
        _state ^= _state >> 12;
        _state ^= _state << 25;
        _state ^= _state >> 27;
        var point = (int)(((_state * 0x2545F4914F6CDD1DUL) >> 32) * (ulong)_cumulativeWeights[^1] >> 32);
        var index = Array.BinarySearch(_cumulativeWeights, point + 1);
        return _servers[index < 0 ? ~index : index];
    }

    private static bool IsLessLoaded(BalancedServer a, BalancedServer b) =>
        (a.OpenSessions + 1) * b.Weight < (b.OpenSessions + 1) * a.Weight;
}
