using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// What requests have shown about one server. All loops share it, so that a quiet site learns as fast with many loops as with one. Only
/// <see cref="FailoverPolicy"/> writes it. Times are loop time in milliseconds.
/// </summary>
internal sealed class ServerRecord
{
    /// <summary>A time before all others, from which differences do not overflow.</summary>
    public const long Never = long.MinValue / 2;

    private FailureScore _all = new();
    private FailureScore _reads = new();
    private FailureScore _writes = new();

    /// <summary>Why the server is a suspect; <see cref="ServerFault.None"/> if it is trusted.</summary>
    public ServerFault Fault { get; set; }

    /// <summary>True if the server accepts new sessions.</summary>
    public bool IsActive { get; set; }

    /// <summary>How often the server has become a suspect.</summary>
    public long Suspicions { get; set; }

    /// <summary>True from a suspicion that writes have raised until writes succeed, even if the suspicion lapses meanwhile.</summary>
    public bool FailsWrites { get; set; }

    /// <summary>The class of the last request that failed.</summary>
    public uint FailedClass { get; set; }

    /// <summary>The responses with a status of 400 or more since the last other one.</summary>
    public long ErrorsInARow { get; set; }

    /// <summary>True if the server has been down, or has refused or dropped a connection, since its last response.</summary>
    public bool MayBeRestarting { get; set; }

    public ServerSilence Silence { get; } = new();

    /// <summary>When the suspicion was raised or last confirmed.</summary>
    public long EvidenceAt { get; set; } = Never;

    public long Backoff { get; set; }

    public long NextTrial { get; set; }

    /// <summary>The successes that would clear the suspicion.</summary>
    public int TrialsLeft { get; set; }

    public ref FailureScore ScoreOf(ScoreKind kind)
    {
        if (kind == ScoreKind.All)
            return ref _all;
        return ref kind == ScoreKind.Reads ? ref _reads : ref _writes;
    }

    public void LimitScores(int max)
    {
        _all.Points = Math.Min(_all.Points, max);
        _reads.Points = Math.Min(_reads.Points, max);
        _writes.Points = Math.Min(_writes.Points, max);
    }
}
