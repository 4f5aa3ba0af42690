using HaActors.Net.Common;

namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Maps the session's hash to a server, identically on every node. With a balance factor, a server whose load exceeds that percentage of
/// the average load is skipped and the next hash is tried (consistent hashing with bounded loads: Mirrokni et al., 2016). HAProxy
/// <c>source</c>, <c>uri</c>, <c>hdr</c> with <c>hash-type consistent</c> and <c>hash-balance-factor</c>.
/// </summary>
/// <param name="table">Built from <paramref name="servers"/>, in the same order.</param>
/// <param name="balanceFactor">Percent of the average load, 101-65535; 0 means unbounded.</param>
internal sealed class HashBalancer(BalancedServer[] servers, MaglevTable table, int balanceFactor) : Balancer
{
    private const int Percent = 100;

    // The number of hashes to try before falling back to a linear scan. The scan is rare, because few servers exceed the load bound at the
    // same time.
    private const int MaxRehashes = 16;

    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        if (servers.Length == 0)
            return null;
        var total = balanceFactor == 0 ? 0 : TotalOpen() + 1;
        for (var i = 0; i < MaxRehashes; i++)
        {
            var server = servers[table[hash]];
            if (IsAcceptable(server, failed, total))
                return server;
            hash = StableHash.Mix(hash + 1);
        }

        var start = table[hash];
        BalancedServer? overloaded = null;
        for (var i = 0; i < servers.Length; i++)
        {
            var server = servers[(start + i) % servers.Length];
            if (IsAcceptable(server, failed, total))
                return server;
            if (!failed.Contains(server))
                overloaded ??= server;
        }

        return overloaded;
    }

    private bool IsAcceptable(BalancedServer server, ReadOnlySpan<BalancedServer> failed, long total)
    {
        if (failed.Contains(server))
            return false;
        if (balanceFactor == 0)
            return true;
        var maxLoad = ((total * server.Weight * balanceFactor) + ((long)table.TotalWeight * Percent) - 1)
            / ((long)table.TotalWeight * Percent);
        return server.OpenSessions < maxLoad;
    }

    private long TotalOpen()
    {
        long sum = 0;
        foreach (var server in servers)
            sum += server.OpenSessions;
        return sum;
    }
}
