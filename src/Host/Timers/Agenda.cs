using System.Numerics;
using Akka.Actor;

namespace HaActors.Host.Timers;

/// <summary>
/// The timers of an actor system, in the order in which they are due. Those that repeat fall into step with each other, as an idle node pays for each
/// wake-up more than for what it does then. Times count from any fixed moment. No clock; one thread at a time.
/// </summary>
/// <param name="tick">Above zero. What is due within one waits for its end.</param>
internal sealed class Agenda(TimeSpan tick)
{
    private const int FewestForSweep = 64;

    private PriorityQueue<Entry, (TimeSpan Due, long Number)> _entries = new();
    private long _added;
    private int _sweepAt = FewestForSweep;

    /// <summary>Of timers, with the cancelled ones that are not forgotten yet.</summary>
    public int Count => _entries.Count;

    /// <summary>When there is something to do; <see cref="TimeSpan.MaxValue"/>: never.</summary>
    public TimeSpan Next()
    {
        while (_entries.TryPeek(out var entry, out var place))
        {
            if (!entry.IsCancelled)
                return Floor(place.Due + tick - TimeSpan.FromTicks(1), tick);
            _entries.Dequeue();
        }

        return TimeSpan.MaxValue;
    }

    /// <param name="interval">Zero: once. The first interval may be shorter, by less than a second.</param>
    public void Add(TimeSpan due, TimeSpan interval, Action action, ICancelable? cancel)
    {
        if (_entries.Count >= _sweepAt)
        {
            _entries = new(_entries.UnorderedItems.Where(item => !item.Element.IsCancelled));
            _sweepAt = Math.Max(FewestForSweep, 2 * _entries.Count);
        }

        var step = TimeSpan.FromTicks((long)BigInteger.GreatestCommonDivisor(interval.Ticks, TimeSpan.TicksPerSecond));
        _entries.Enqueue(new Entry(action, interval, step, cancel), (due, _added++));
    }

    /// <summary>The next thing to do now; null: nothing. Rounds that were missed are not made up for.</summary>
    public Action? Take(TimeSpan now)
    {
        if (Next() > now || !_entries.TryDequeue(out var entry, out var place))
            return null;
        if (entry.Interval > TimeSpan.Zero)
        {
            var last = now - place.Due < entry.Interval ? place.Due : now;
            var due = Floor(last + entry.Interval, entry.Step);
            _entries.Enqueue(entry, (due > now ? due : due + entry.Step, place.Number));
        }

        return entry.Action;
    }

    /// <summary>All that is left to do, once each, whenever it would be due.</summary>
    public List<Action> TakeAll()
    {
        List<Action> left = [];
        while (Next() != TimeSpan.MaxValue)
            left.Add(_entries.Dequeue().Action);
        return left;
    }

    private static TimeSpan Floor(TimeSpan time, TimeSpan step) => TimeSpan.FromTicks(time.Ticks - (time.Ticks % step.Ticks));

    /// <param name="Step">The longest time that divides both its interval and a second. It repeats at multiples of it.</param>
    private sealed record Entry(Action Action, TimeSpan Interval, TimeSpan Step, ICancelable? Cancel)
    {
        public bool IsCancelled => Cancel is { IsCancellationRequested: true };
    }
}
