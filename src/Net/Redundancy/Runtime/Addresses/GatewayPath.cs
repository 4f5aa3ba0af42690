using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>What a Master knows of where its gateway sends the VIP. Has no clock and no I/O; times are in ticks.</summary>
internal struct GatewayPath
{
    /// <summary>The lost probes after which the VIP is announced.</summary>
    public const int MaxMisses = 3;

    // After this many, announcements have not helped.
    private const int MissesUntilReported = 6;

    // After this many rounds without a result, the probes slow down.
    private const int MaxFastRounds = 12;

    private static readonly long RetryInterval = Ticks.PerSecond / 5;
    private static readonly long SlowRetryInterval = Ticks.PerSecond;

    private long _sentAt;
    private int _rounds;        // since the last answer
    private int _misses;        // the rounds in which only the echo returned
    private bool _hasEcho;
    private bool _isFutile;     // announcements did not help even while this node was the only owner

    public GatewayPath(long since)
    {
        Since = since;
        _sentAt = since;
    }

    /// <summary>When this node became Master.</summary>
    public long Since { get; }

    /// <summary>True if the last answer came from another owner.</summary>
    public bool EndsAtRival { get; private set; }

    /// <summary>True if the gateway works, but sends the VIP to no owner despite announcements.</summary>
    public readonly bool IsMisdirected => _misses >= MissesUntilReported;

    /// <summary>True if the last probe is unanswered, so that the gateway itself must be tested.</summary>
    public readonly bool NeedsEcho => _rounds > 1;

    /// <summary>True from an unanswered probe until an answer, or until the probes slow down because the gateway may drop them.</summary>
    public readonly bool IsRetrying => _rounds is > 1 and < MaxFastRounds;

    /// <summary>True if the gateway seems to return nothing, perhaps because it has been replaced.</summary>
    public readonly bool IsUnobserved => _rounds >= MaxFastRounds && _misses == 0;

    /// <param name="interval">The interval while the path is confirmed.</param>
    public readonly bool IsDue(long now, long interval) => now - _sentAt >= _rounds switch
    {
        0 => interval,
        < MaxFastRounds => RetryInterval,
        _ => Math.Max(SlowRetryInterval, interval),
    };

    /// <summary>Evaluates the last round and begins the next.</summary>
    /// <returns>True if the VIP must be announced.</returns>
    public bool BeginRound(long now, bool mayHaveRival)
    {
        var wasLost = _rounds > 0 && _hasEcho;
        _misses = wasLost ? _misses + 1 : 0;
        _rounds = wasLost && _misses == 1 ? 2 : Math.Min(_rounds + 1, MaxFastRounds);
        _hasEcho = false;
        _sentAt = now;

        _isFutile |= IsMisdirected && !mayHaveRival;

        // The first lost probe of a series had no echo beside it. Behind a gateway that drops the probes, two owners must not take turns.
        return _misses >= MaxMisses - 1 && !(_isFutile && mayHaveRival);
    }

    public void OnAnswer(bool isRival)
    {
        _rounds = 0;
        _misses = 0;
        _isFutile = false;
        EndsAtRival = isRival;
    }

    public void OnEcho() => _hasEcho = true;
}
