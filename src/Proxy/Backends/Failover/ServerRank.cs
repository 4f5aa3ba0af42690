namespace HaActors.Proxy.Backends.Failover;

/// <summary>The order in which servers are chosen. The balancing algorithm picks among those of the best rank.</summary>
internal enum ServerRank
{
    /// <summary>Trusted, or a suspect whose trial is due.</summary>
    Preferred,

    /// <summary>Trusted, but it has just left several requests without a response.</summary>
    Stalled,

    /// <summary>A suspect that responds, although late or with errors.</summary>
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

    /// <summary>A second attempt would hide its failure.</summary>
    Safe,

    /// <summary>Its client would see the failure, unless it is a failure to connect.</summary>
    Unsafe,
}
