namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Picks the first server in configuration order that has a free slot, so the last servers stay idle and can be switched off. Without
/// maxconn on the servers, the first one gets all sessions. HAProxy <c>first</c>.
/// </summary>
internal sealed class FirstAvailable(BalancedServer[] servers) : Balancer
{
    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        foreach (var server in servers)
        {
            if (IsEligible(server, failed))
                return server;
        }

        return null;
    }
}
