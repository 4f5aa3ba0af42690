using System.Collections.Immutable;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Adverts;

/// <summary>Counts dropped frames by reason, and limits logging to the first of each reason per minute. Thread-safe.</summary>
internal sealed class DropLog(long ticksPerReport)
{
    private static readonly int Reasons = Enum.GetValues<DropReason>().Length;

    private readonly long[] _counts = new long[Reasons];
    private readonly long[] _reported = new long[Reasons];

    /// <summary>Counts a dropped frame and returns true if it should be logged.</summary>
    /// <param name="now">Ticks, greater than 0.</param>
    public bool RecordDrop(DropReason reason, long now)
    {
        Interlocked.Increment(ref _counts[(int)reason]);
        ref var reported = ref _reported[(int)reason];
        var last = Volatile.Read(ref reported);
        return (last == 0 || now - last >= ticksPerReport) && Interlocked.CompareExchange(ref reported, now, last) == last;
    }

    /// <summary>The nonzero counts, by reason name.</summary>
    public ImmutableSortedDictionary<string, long> Read() => Enumerable.Range(0, Reasons)
        .Select(i => (Reason: (DropReason)i, Count: Volatile.Read(ref _counts[i])))
        .Where(entry => entry.Count > 0)
        .ToImmutableSortedDictionary(entry => entry.Reason.ToString(), entry => entry.Count);
}
