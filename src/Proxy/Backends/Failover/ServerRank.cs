namespace HaActors.Proxy.Backends.Failover;

/// <summary>The order in which servers are chosen. The balancing algorithm picks among those of the best rank.</summary>
internal enum ServerRank
{
    /// <summary>Trusted, or a suspect whose trial is due.</summary>
    Preferred,

    /// <summary>Trusted, but busy or frozen: see <see cref="ServerSilence.IsSilent"/>.</summary>
    Silent,

    /// <summary>A suspect that responds with errors.</summary>
    Responding,

    Unreachable,

    /// <summary>The last choice, because a request that it accepts may be lost.</summary>
    Unresponsive,
}

/// <summary>Whether a request may serve as the trial of a suspect.</summary>
internal enum TrialUse
{
    /// <summary>The request has already failed once.</summary>
    Never,

    /// <summary>It changes no data, and may get a second attempt.</summary>
    Safe,

    /// <summary>Its client would see the failure, unless it is a failure to connect.</summary>
    Unsafe,

    /// <summary>Like <see cref="Unsafe"/>, and its method may change data.</summary>
    Write,
}
