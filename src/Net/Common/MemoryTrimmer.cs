using HaActors.Net.Native;

namespace HaActors.Net.Common;

/// <summary>
/// Frees what starts, reloads and large responses leave behind. The collector alone lets the old generation grow to several times its live
/// size, and malloc keeps what the JIT and OpenSSL have freed. Thread-safe.
/// </summary>
public sealed class MemoryTrimmer : IDisposable
{
    private const long MinGrowth = 4 << 20;

    // Compacting stops all threads for about a millisecond per live megabyte.
    private const long MaxCompactedBytes = 32 << 20;

    // The first collection may come too early for the last change, and it only starts the finalizers that free OpenSSL's memory.
    private const int CollectionsPerChange = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly Func<long> _readHeapBytes;
    private readonly Action _collect;
    private readonly Action _trim;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private long _liveBytes;
    private bool _hasCollected;
    private int _collectionsDue;

    /// <param name="mayPause">True while nothing waits for the process. The heap is then compacted, and not only collected.</param>
    public MemoryTrimmer(Func<bool> mayPause)
        : this(TimeProvider.System, ReadHeapBytes, () => Collect(mayPause()), NativeHeap.Trim)
    {
    }

    /// <param name="readHeapBytes">The size of the objects that the last collection has left.</param>
    internal MemoryTrimmer(TimeProvider time, Func<long> readHeapBytes, Action collect, Action trim)
    {
        _readHeapBytes = readHeapBytes;
        _collect = collect;
        _trim = trim;
        _timer = time.CreateTimer(_ => Check(), null, Interval, Interval);
    }

    /// <summary>Reports that old objects have become garbage, which the size of the heap does not show.</summary>
    /// <param name="delay">The time until the next collection; null to keep the usual interval.</param>
    public void OnChange(TimeSpan? delay = null)
    {
        Volatile.Write(ref _collectionsDue, CollectionsPerChange);
        if (delay is not null)
            _timer.Change(delay.Value, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private static long ReadHeapBytes()
    {
        var last = GC.GetGCMemoryInfo();
        return last.HeapSizeBytes - last.FragmentedBytes;
    }

    private static void Collect(bool mayPause)
    {
        var compacts = mayPause && GC.GetTotalMemory(forceFullCollection: false) <= MaxCompactedBytes;
        GC.Collect(GC.MaxGeneration, compacts ? GCCollectionMode.Aggressive : GCCollectionMode.Forced, blocking: compacts, compacts);
        NativeHeap.Trim();
    }

    /// <summary>Collects after a change or a growth by a quarter. The next call trims what the finalizers have freed.</summary>
    private void Check()
    {
        using var turn = _lock.EnterScope();
        var bytes = _readHeapBytes();
        if (_hasCollected)
            _trim();
        _liveBytes = _hasCollected ? bytes : Math.Min(bytes, _liveBytes);
        var isDue = Volatile.Read(ref _collectionsDue) > 0 && Interlocked.Decrement(ref _collectionsDue) >= 0;
        _hasCollected = isDue || bytes - _liveBytes > Math.Max(MinGrowth, _liveBytes / 4);
        if (_hasCollected)
            _collect();
    }
}
