using HaActors.Net.Native;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Frees what starts, reloads and large responses leave behind. The collector alone lets the old generation grow to several times its live
/// size, and malloc keeps what the JIT and OpenSSL have freed.
/// </summary>
/// <param name="readHeapBytes">The size of the objects that the last collection has left.</param>
internal sealed class MemoryTrimmer(Func<long> readHeapBytes, Action collect, Action trim)
{
    private const long MinGrowth = 4 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private long _liveBytes;
    private bool _hasCollected;

    /// <summary>Runs until the result is disposed of.</summary>
    public static IDisposable Start()
    {
        var trimmer = new MemoryTrimmer(ReadHeapBytes, CollectInBackground, NativeHeap.Trim);
        return new Timer(_ => trimmer.Check(), null, Interval, Interval);
    }

    /// <summary>Collects if the heap has grown by a quarter. The next call trims, after the finalizers have freed native memory.</summary>
    public void Check()
    {
        var bytes = readHeapBytes();
        if (_hasCollected)
            trim();
        _liveBytes = _hasCollected ? bytes : Math.Min(bytes, _liveBytes);
        _hasCollected = bytes - _liveBytes > Math.Max(MinGrowth, _liveBytes / 4);
        if (_hasCollected)
            collect();
    }

    private static long ReadHeapBytes()
    {
        var last = GC.GetGCMemoryInfo();
        return last.HeapSizeBytes - last.FragmentedBytes;
    }

    // A blocking collection would pause the redundancy thread for longer than a heartbeat may be late.
    private static void CollectInBackground() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
}
