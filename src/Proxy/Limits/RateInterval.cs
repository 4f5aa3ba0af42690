using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>
/// What one worker has counted for one key since a point in time, in 16 bytes: a busy key has six of these. Its amount only grows, apart
/// from refunds, so of two copies the larger is the newer. Times are loop time in milliseconds.
/// </summary>
internal struct RateInterval : ISlabItem
{
    public const int MaxOrigins = 1 << 10;
    public const int IdMask = (1 << 9) - 1;

    private const int OriginShift = 40;
    private const int IdShift = 50;
    private const long ChangedBit = 1L << 63;

    public int Next;

    private readonly uint _start;
    private long _bits;     // all but the start

    public RateInterval(int origin, long id, long start)
    {
        _start = (uint)start;
        _bits = ((long)origin << OriginShift) | ((id & IdMask) << IdShift);
    }

    /// <summary>The position of the worker in <see cref="RateOrigins"/>; 0 for this one.</summary>
    public readonly int Origin => (int)(_bits >> OriginShift) & (MaxOrigins - 1);

    /// <summary>
    /// Identifies the interval among the unexpired ones of its key and origin. For open connections, it is the version of the count. It
    /// wraps around.
    /// </summary>
    public readonly int Id => (int)(_bits >> IdShift) & IdMask;

    public long Amount
    {
        readonly get => _bits & IntervalCount.MaxAmount;
        set => _bits = (_bits & ~IntervalCount.MaxAmount) | Math.Min(value, IntervalCount.MaxAmount);
    }

    /// <summary>True until the node has collected this amount.</summary>
    public bool IsChanged
    {
        readonly get => (_bits & ChangedBit) != 0;
        set => _bits = value ? _bits | ChangedBit : _bits & ~ChangedBit;
    }

    int ISlabItem.Next { readonly get => Next; set => Next = value; }

    /// <summary>Returns the time since the start. It may be slightly negative, because each loop reads the clock itself.</summary>
    public readonly long AgeAt(long now)
    {
        var age = (uint)now - _start;
        return age > uint.MaxValue - TimeSpan.MillisecondsPerMinute ? (int)age : age;
    }

    public readonly IntervalCount ToCount(long now) => new(Amount, now - AgeAt(now));

    public readonly bool IsNewerThan(in RateInterval other) =>
        Id == other.Id ? Amount > other.Amount : ((Id - other.Id) & IdMask) <= IdMask / 2;
}
