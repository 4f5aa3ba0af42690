using HaActors.Net.Common;
using HaActors.Proxy.Backends.Balance;

namespace HaActors.Proxy.Backends.Canaries;

/// <summary>Gives the canaries their share of the new clients, whatever the weights. Each group has its own balancer.</summary>
/// <param name="hashes">True if the same hash must select the same group. Its clients then stay with the canaries in later steps.</param>
/// <param name="position">The start of the sequence that selects the groups.</param>
internal sealed class CanarySplit(Balancer others, Balancer canaries, CanaryCounter counter, bool hashes, ulong position) : Balancer
{
    // 2^64 divided by the golden ratio. Unlike every twentieth turn, its multiples do not resonate with a client's pattern of requests.
    private const ulong Stride = 0x9E3779B97F4A7C15;

    private readonly ulong _limit = ulong.MaxValue / 100 * (ulong)counter.Step.Percent;

    public override int Next => others.Next;

    public override BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed)
    {
        if (failed.IsEmpty && !counter.IsHalted && Draw(hash) < _limit)
            return canaries.Pick(hash, failed) ?? others.Pick(hash, failed);
        return others.Pick(hash, failed) ?? canaries.Pick(hash, failed);
    }

    private ulong Draw(ulong hash) => hashes && hash != ParameterBalancer.Missing ? StableHash.Mix(hash + Stride) : position += Stride;
}
