using System.Numerics;

namespace HaActors.Net.Redundancy.Runtime.Timing;

/// <summary>
/// The due times of all state machine timers, in ticks of the monotonic clock. With at most a few hundred machines, scanning one value per
/// state machine is cheaper than maintaining a heap.
/// </summary>
internal sealed class TimerTable
{
    /// <summary>The due time of a timer that is not running.</summary>
    public const long Never = long.MaxValue;

    private static readonly int Kinds = Enum.GetValues<RedundancyTimer>().Length;

    private long[] _due = [];
    private long[] _earliest = [];

    /// <summary>Prepares a slot with all timers stopped. Allocates, so do not call it on the hot path.</summary>
    public void Add(int slot)
    {
        if (slot >= _earliest.Length)
        {
            var (before, slots) = (_earliest.Length, (int)BitOperations.RoundUpToPowerOf2((uint)slot + 1));
            Array.Resize(ref _earliest, slots);
            Array.Resize(ref _due, slots * Kinds);
            _earliest.AsSpan(before).Fill(Never);
        }

        StopAll(slot);
    }

    public void Start(int slot, RedundancyTimer timer, long due)
    {
        _due[slot * Kinds + (int)timer] = due;
        UpdateEarliest(slot);
    }

    public void Stop(int slot, RedundancyTimer timer) => Start(slot, timer, Never);

    public void StopAll(int slot)
    {
        _due.AsSpan(slot * Kinds, Kinds).Fill(Never);
        _earliest[slot] = Never;
    }

    /// <summary>When the next timer is due; <see cref="Never"/> if none is running.</summary>
    public long Next
    {
        get
        {
            var next = Never;
            foreach (var due in _earliest)
                next = Math.Min(next, due);
            return next;
        }
    }

    /// <summary>Stops and returns the earliest timer that is due.</summary>
    public bool TryDequeueDue(long now, out int slot, out RedundancyTimer timer, out long due)
    {
        due = Next;
        (slot, timer) = (0, default);
        if (due > now)
            return false;
        slot = _earliest.AsSpan().IndexOf(due);
        timer = (RedundancyTimer)_due.AsSpan(slot * Kinds, Kinds).IndexOf(due);
        Stop(slot, timer);
        return true;
    }

    private void UpdateEarliest(int slot)
    {
        var earliest = Never;
        foreach (var due in _due.AsSpan(slot * Kinds, Kinds))
            earliest = Math.Min(earliest, due);
        _earliest[slot] = earliest;
    }
}
