namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Smooth weighted round robin, as in nginx. Each pick raises every server's score by its weight, selects the highest score and lowers it
/// by the sum of those weights. Weights 5, 1, 1 give a a b a c a a rather than a a a a a b c. The servers hold the scores, so a weight
/// change does not restart the rotation. HAProxy <c>roundrobin</c>.
/// </summary>
internal sealed class RoundRobin(BalancedServer[] servers) : Balancer
{
    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        BalancedServer? best = null;
        var sum = 0;
        foreach (var server in servers)
        {
            if (!IsEligible(server, failed))
                continue;
            server.Score += server.Weight;
            sum += server.Weight;
            if (best is null || server.Score > best.Score)
                best = server;
        }

        if (best is not null)
            best.Score -= sum;
        return best;
    }
}
