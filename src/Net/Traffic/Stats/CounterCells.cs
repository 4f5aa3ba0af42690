using System.Collections.Immutable;

namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// Aggregates one object's counters across all event loops. Callable from any thread. Allocates nothing, because thousands of servers are
/// read every second.
/// </summary>
internal static class CounterCells
{
    public static long Sum(this ImmutableArray<CounterCell> cells, int counter)
    {
        long sum = 0;
        foreach (var cell in cells)
            sum += cell.Read(counter);
        return sum;
    }

    /// <summary>The largest of the loops' values; 0 if there are no cells.</summary>
    public static long Peak(this ImmutableArray<CounterCell> cells, int counter)
    {
        long max = 0;
        foreach (var cell in cells)
            max = Math.Max(max, cell.Read(counter));
        return max;
    }

    /// <summary>True if all counters in the range are 0 on every loop. A concurrent write may be missed.</summary>
    public static bool AreZero(this ImmutableArray<CounterCell> cells, int first, int count)
    {
        foreach (var cell in cells)
        {
            if (!cell.IsZero(first, count))
                return false;
        }

        return true;
    }
}
