using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>
/// What one worker has counted for one key in a span of time, in 24 bytes. Its amount only grows, apart from refunds, so of two copies the
/// larger is the newer. Times are loop time in milliseconds.
/// </summary>
internal struct RateInterval : ISlabItem
{
    public const int MaxOrigins = 1 << 12;

    private const int OriginShift = 40;
    private const long ChangedBit = 1L << 62;
    private const long UnboundedBit = 1L << 61;

    public int Next;

    private readonly uint _first;
    private long _bits;     // the flags, the origin and the amount

    public RateInterval(int origin, uint id, IntervalCount count, bool isUnbounded = false)
    {
        _first = (uint)count.First;
        _bits = ((long)origin << OriginShift) | (isUnbounded ? UnboundedBit : 0);
        Amount = count.Amount;
        Span = (int)Math.Max(0, count.Last - count.First);
        Id = id;
    }

    /// <summary>The position of the worker in <see cref="RateOrigins"/>; 0 for this one.</summary>
    public readonly int Origin => (int)(_bits >> OriginShift) & (MaxOrigins - 1);

    /// <summary>Identifies the interval among those of its key and origin. For open connections, it is the version of the count.</summary>
    public uint Id { get; }

    public long Amount
    {
        readonly get => _bits & IntervalCount.MaxAmount;
        set => _bits = (_bits & ~IntervalCount.MaxAmount) | Math.Min(value, IntervalCount.MaxAmount);
    }

    /// <summary>The time from the first count to the last.</summary>
    public int Span { get; set; }

    /// <summary>True until the node has collected this amount.</summary>
    public bool IsChanged
    {
        readonly get => (_bits & ChangedBit) != 0;
        set => _bits = value ? _bits | ChangedBit : _bits & ~ChangedBit;
    }

    /// <summary>True for a count of release 0.12, which covers a whole period.</summary>
    public readonly bool IsUnbounded => (_bits & UnboundedBit) != 0;

    int ISlabItem.Next { readonly get => Next; set => Next = value; }

    /// <summary>Returns the time since the first count. It may be slightly negative, because each loop reads the clock itself.</summary>
    public readonly long AgeAt(long now)
    {
        var age = (uint)now - _first;
        return age > uint.MaxValue - TimeSpan.MillisecondsPerMinute ? (int)age : age;
    }

    public readonly IntervalCount ToCount(long now) => new(Amount, now - AgeAt(now), now - AgeAt(now) + Span);
}
