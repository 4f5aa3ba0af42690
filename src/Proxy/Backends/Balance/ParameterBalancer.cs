using HaActors.Net.Common;

namespace HaActors.Proxy.Backends.Balance;

/// <summary>Balances by the hash of a query parameter, and by round robin without it. HAProxy <c>url_param</c>.</summary>
internal sealed class ParameterBalancer(HashBalancer byHash, RoundRobin inTurn) : Balancer
{
    /// <summary>The hash of a request that lacks the parameter.</summary>
    public const ulong Missing = 0;

    /// <summary>Hashes the first value. As in HAProxy, nothing is decoded, and only an ampersand separates parameters.</summary>
    /// <param name="query">With its question mark, or empty.</param>
    /// <param name="start">The name and an equals sign.</param>
    public static ulong Hash(ReadOnlySpan<byte> query, ReadOnlySpan<byte> start)
    {
        var pairs = query.IsEmpty ? query : query[1..];
        foreach (var pair in pairs.Split((byte)'&'))
        {
            if (pairs[pair].StartsWith(start))
                return Math.Max(StableHash.Compute(pairs[pair][start.Length..]), Missing + 1);
        }

        return Missing;
    }

    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed) =>
        hash == Missing ? inTurn.Pick(hash, failed) : byHash.Pick(hash, failed);
}
