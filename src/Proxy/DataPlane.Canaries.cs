using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Canaries;

namespace HaActors.Proxy;

/// <summary>Reads the counts of <c>server canary</c>.</summary>
public sealed partial class DataPlane
{
    internal ImmutableArray<CanaryCounts> ReadCanaryCounts(CanaryShare step)
    {
        lock (_lock)
            return [.. _pools.Shared.Values.Where(backend => backend.Canary?.Step == step).Select(backend => backend.Canary!.Read())];
    }
}
