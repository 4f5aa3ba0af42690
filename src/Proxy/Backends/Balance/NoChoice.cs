namespace HaActors.Proxy.Backends.Balance;

/// <summary>For <c>balance = user</c>, where each session is bound to its server. Any choice here could divert a user.</summary>
internal sealed class NoChoice : Balancer
{
    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed) => null;
}
