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

    /// <summary>Why the server is a suspect; <see cref="ServerFault.None"/> if it is trusted.</summary>
    public ServerFault Fault { get; set; }

    /// <summary>True if the server accepts new sessions.</summary>
    public bool IsActive { get; set; }

    /// <summary>How often the server has become a suspect.</summary>
    public long Suspicions { get; set; }

    /// <summary>Rises with each failed request, and falls with each good response.</summary>
    public int Score { get; set; }

    public long StruckAt { get; set; } = Never;

    public long SucceededAt { get; set; } = Never;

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
}
