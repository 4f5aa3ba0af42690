using System.Numerics;

namespace HaActors.Net.Common;

/// <summary>A timer of a <see cref="TimerWheel"/>. It is an intrusive list node, so setting it allocates nothing.</summary>
internal abstract class WheelTimer
{
    internal WheelTimer? NextInSlot;
    internal WheelTimer? PreviousInSlot;

    /// <summary>The wheel slot; -1 if the timer is not set.</summary>
    internal int Slot = -1;

    /// <summary>
    /// Called at the deadline, or at the wheel's horizon if that is earlier. The owner must check its real deadline and set the timer again
    /// if it has not been reached.
    /// </summary>
    public abstract void Expire();
}

/// <summary>
/// A single-level hashed timing wheel (Varghese and Lauck, 1987): coarse, with O(1) set and cancel. A deadline beyond the wheel's horizon
/// is clamped to the horizon. Traffic postpones a session's timeout all the time, so rechecking the deadline every four seconds costs less
/// than keeping timers in exact order. Used by one thread.
/// </summary>
/// <param name="slots">The number of 8 ms ticks up to the horizon, a multiple of 64.</param>
internal sealed class TimerWheel(long nowMilliseconds, int slots = 512)
{
    private const int TickShift = 3;        // 8 ms, the step of the coarse clock (CONFIG_HZ=250: 4 ms) rounded up
    private const int WordBits = 64;

    private readonly WheelTimer?[] _slots = new WheelTimer?[slots];
    private readonly ulong[] _occupied = new ulong[slots / WordBits];
    private long _tick = nowMilliseconds >> TickShift;

    /// <summary>Sets or moves a timer. It fires at the deadline or up to one tick of 8 ms later, never before.</summary>
    public void Set(WheelTimer timer, long deadlineMilliseconds)
    {
        Cancel(timer);
        var tick = Math.Clamp((deadlineMilliseconds >> TickShift) + 1, _tick + 1, _tick + _slots.Length - 1);
        var slot = (int)(tick % _slots.Length);
        timer.Slot = slot;
        timer.NextInSlot = _slots[slot];
        if (timer.NextInSlot is { } next)
            next.PreviousInSlot = timer;
        _slots[slot] = timer;
        _occupied[slot / WordBits] |= 1ul << (slot % WordBits);
    }

    /// <summary>Unsets a timer; does nothing if it is not set.</summary>
    public void Cancel(WheelTimer timer)
    {
        var slot = timer.Slot;
        if (slot < 0)
            return;
        if (timer.PreviousInSlot is { } previous)
            previous.NextInSlot = timer.NextInSlot;
        else
            _slots[slot] = timer.NextInSlot;
        if (timer.NextInSlot is { } next)
            next.PreviousInSlot = timer.PreviousInSlot;
        if (_slots[slot] is null)
            _occupied[slot / WordBits] &= ~(1ul << (slot % WordBits));
        timer.NextInSlot = timer.PreviousInSlot = null;
        timer.Slot = -1;
    }

    /// <summary>Fires the timers that are due.</summary>
    public void Advance(long nowMilliseconds)
    {
        while (TakeDue(nowMilliseconds) is { } timer)
            timer.Expire();
    }

    /// <summary>Unsets and returns the next timer that is due, or returns null.</summary>
    public WheelTimer? TakeDue(long nowMilliseconds)
    {
        var now = nowMilliseconds >> TickShift;
        // Advance one tick at a time. A timer is never set in the current tick's slot, so that slot becomes empty.
        while (true)
        {
            if (_slots[_tick % _slots.Length] is { } timer)
            {
                Cancel(timer);
                return timer;
            }

            if (_tick >= now)
                return null;
            _tick = Math.Max(_tick + 1, now - _slots.Length + 1);
        }
    }

    /// <summary>Time until the next timer is due, for epoll_wait; -1 if none is set.</summary>
    public int TimeoutMilliseconds(long nowMilliseconds)
    {
        var start = (int)((_tick + 1) % _slots.Length);
        for (var step = 0; step < _slots.Length;)
        {
            var slot = (start + step) % _slots.Length;
            var rest = _occupied[slot / WordBits] >> (slot % WordBits);
            if (rest == 0)
            {
                step += WordBits - (slot % WordBits);
                continue;
            }

            var dueMilliseconds = (_tick + 1 + step + BitOperations.TrailingZeroCount(rest)) << TickShift;
            return (int)Math.Max(0, dueMilliseconds - nowMilliseconds);
        }

        return -1;
    }
}
