namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// The memory in use, and the usage above which memory counts as low. The values describe the container or service if that has its own
/// memory limit, otherwise the host. Reclaimable file cache is excluded. The values are from the last garbage collection.
/// </summary>
/// <param name="Used">In bytes.</param>
/// <param name="High">In bytes: 90% of the total, or up to 97% on large hosts, unless DOTNET_GCHighMemPercent overrides it.</param>
public readonly record struct MemoryLoad(long Used, long High)
{
    public bool IsHigh => Used > High;

    public static MemoryLoad Read()
    {
        var info = GC.GetGCMemoryInfo();
        return new MemoryLoad(info.MemoryLoadBytes, info.HighMemoryLoadThresholdBytes);
    }
}
