using HaActors.Net.Model;

namespace HaActors.Actors;

/// <summary>Intervals and limits of the actors; all above zero. Tests shorten them.</summary>
public sealed record NodeTimings
{
    /// <summary>How often a node reports to its peers when nothing changes.</summary>
    public TimeSpan ReportInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long two machines of one name are there before somebody is told: one that has come back elsewhere is taken for two at first.</summary>
    public TimeSpan NamesakesAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long changes are collected before they are reported together.</summary>
    public TimeSpan ReportDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Age at which a report no longer says what its node owns.</summary>
    public TimeSpan ReportTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a node without a plan waits before it takes part with its fallback ranking.</summary>
    public TimeSpan FallbackAfter { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a node may be cut off from the majority and still win its addresses back. After that the successors have the clients.
    /// </summary>
    public TimeSpan CutOffAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Timeout for each step of a handover. An unhealthy owner gives its address up without a handover after this time.</summary>
    public TimeSpan HandOverLimit { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How long an order may take to become part of a plan before the operator hears that it did not. A pair that has lost a node can plan again after
    /// <c>acceptable-pause</c> and <c>down-after</c>, by default 5.5 s with a heartbeat; the operator's command waits for 10 s.
    /// </summary>
    public TimeSpan MoveTimeout { get; init; } = TimeSpan.FromSeconds(9);

    /// <summary>How long a command waits for the other nodes to confirm it, and the delay before a failed save is repeated.</summary>
    public TimeSpan IntentWriteTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long entries of stick tables are collected before they are told to the other nodes.</summary>
    public TimeSpan StickInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How often limits are polled for changed counts and for clients that exceed them.</summary>
    public TimeSpan LimitInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How often the traffic counters are read.</summary>
    public TimeSpan CountersInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Between two looks at the ends of this node's certificates.</summary>
    public TimeSpan CertificateInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long an open frontend waits for the first verdicts on a backend that a reload gives it.</summary>
    public TimeSpan FirstVerdictsTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long, at the start of a large site, most first probes wait for the addresses to have owners.</summary>
    public TimeSpan SamplesLimit { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Limit on the release of all addresses at a graceful stop.</summary>
    public TimeSpan ReleaseTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the taker of a VIP waits for its owner's word that the move is prepared.</summary>
    public TimeSpan HandoverAskLimit { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long it waits before it asks again, in case the question or the answer got lost; some ten times what an answer takes.</summary>
    public TimeSpan HandoverAskInterval { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>How long a prepared move may take to happen, besides four advertisement intervals.</summary>
    public TimeSpan HandoverMoveLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Between two counts of the connections that an owner keeps after a move.</summary>
    public TimeSpan KeptCountInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How often a node sees to it that it receives for the VIPs that all nodes serve.</summary>
    public TimeSpan SeatInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Between two attempts while it cannot, as its interface may come, or its address there be checked yet.</summary>
    public TimeSpan SeatRetry { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Between two counts of the connections that a node has to such VIPs: the kernel goes through all of its own for one.</summary>
    public TimeSpan SeatCountInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long after a change of slots everybody has had time to go by it, whatever is known of that.</summary>
    public TimeSpan SlotsSettle { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a node that has fallen silent is still sent packets of its connections, and of its slots until their next holder knows of them. On a busy machine
    /// one may seem dead for a moment. A node that has died may have held slots in which others have connections: who does not know that would reset them.
    /// </summary>
    public TimeSpan LossDoubt { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a node's process may stall before new clients of spread VIPs go to other nodes. It keeps its connections.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>From the release of the addresses until listeners close where VIPs are spread: by then nobody hands new clients to this node any more.</summary>
    public TimeSpan SpreadGrace { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>From the release of the addresses until listeners close: handshakes that were under way end in it.</summary>
    public TimeSpan AcceptGrace { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>These, but what the settings have no use for comes only with the reports: an idle node pays for each wake-up.</summary>
    public NodeTimings Sparing(ServiceSettings settings) => this with
    {
        StickInterval = settings.Backends.Any(backend => backend.Balancing.Stick is not null) ? StickInterval : ReportInterval,
        LimitInterval = settings.Frontends.Any(frontend => !frontend.Limits.IsEmpty) ? LimitInterval : ReportInterval,
    };
}
