using System.Collections.Immutable;

namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// Reads the <see cref="ExchangeCounters"/> of a backend or server. While they do not change, it returns the same object, so that an idle
/// site is left out of the worker's reports. Not thread-safe.
/// </summary>
internal struct ExchangeReader
{
    private const long HashMultiplier = 0x100_0000_01b3;    // the 64-bit prime of FNV

    private ExchangeCounters? _counters;
    private long _hash;

    /// <param name="first">The offset of the counters in a cell.</param>
    public ExchangeCounters Read(ImmutableArray<CounterCell> cells, int first)
    {
        if (cells.AreZero(first, ExchangeCounter.Count))
            return ExchangeCounters.None;
        long hash = 0;
        foreach (var cell in cells)
        {
            for (var counter = first; counter < first + ExchangeCounter.Count; counter++)
                hash = unchecked((hash + cell.Read(counter)) * HashMultiplier);
        }

        if (_counters is null || hash != _hash)
            _counters = ExchangeCounters.FromCells(cells, first);
        _hash = hash;
        return _counters;
    }
}
