using HaActors.Net.Model;

namespace HaActors.Actors.Common;

/// <summary>The intervals and timeouts of the actors; all above zero. Tests shorten them.</summary>
public sealed record NodeTimings
{
    /// <summary>How often a node reports to its peers when nothing changes.</summary>
    public TimeSpan ReportInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long two hosts must share a node name before a warning. A node that restarts at another address looks like two at first.
    /// </summary>
    public TimeSpan DuplicateNameDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long changes are collected before they are reported together.</summary>
    public TimeSpan ReportDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The age at which a report is stale and no longer shows which VIPs its node owns.</summary>
    public TimeSpan ReportTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a node without a plan waits before it joins the election with its fallback ranking.</summary>
    public TimeSpan FallbackAfter { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a node may be cut off from the majority and still get its VIPs back. After that, the clients are on the nodes that took
    /// over.
    /// </summary>
    public TimeSpan CutOffAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Timeout for each step of a handover. An unhealthy owner gives its address up without a handover after this time.</summary>
    public TimeSpan HandoverTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How long a command may take to appear in a plan before it is reported as failed. A pair that has lost a node can plan again after
    /// <c>acceptable-pause</c> and <c>down-after</c>, by default 5.5 s including a heartbeat. The operator's client waits for 10 s.
    /// </summary>
    public TimeSpan MoveTimeout { get; init; } = TimeSpan.FromSeconds(9);

    /// <summary>How long a command waits for the other nodes to confirm it, and the delay before a failed save is repeated.</summary>
    public TimeSpan IntentWriteTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long stick table entries are collected before they are sent to the other nodes.</summary>
    public TimeSpan StickInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How often limits are polled for changed counts and for clients that exceed them.</summary>
    public TimeSpan LimitInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How often the traffic counters are read.</summary>
    public TimeSpan CountersInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The interval between expiry checks of this node's certificates.</summary>
    public TimeSpan CertificateInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long an open frontend waits for the first check results of a backend that a reload adds to it.</summary>
    public TimeSpan FirstCheckTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long most first probes wait for the VIPs to have owners when a large site starts.</summary>
    public TimeSpan DeferredChecksTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for releasing all addresses in a graceful stop.</summary>
    public TimeSpan ReleaseTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the new owner of a VIP waits for the current owner to confirm that the move is prepared.</summary>
    public TimeSpan HandoverRequestTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The delay before a handover request is repeated, in case it or its reply was lost. About ten times the usual reply time.
    /// </summary>
    public TimeSpan HandoverRetryInterval { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>How long a prepared move may take, in addition to four advertisement intervals.</summary>
    public TimeSpan HandoverMoveTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval between counts of the connections that a previous owner keeps after a move.</summary>
    public TimeSpan KeptCountInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How often a node verifies that it can receive packets for spread VIPs.</summary>
    public TimeSpan SpreadRefreshInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The retry interval while a node cannot receive packets for a spread VIP. Its interface may still appear, or its IPv6 address may
    /// still be tentative.
    /// </summary>
    public TimeSpan SpreadRetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The interval between counts of a node's connections to spread VIPs. Each count makes the kernel scan all connections.
    /// </summary>
    public TimeSpan SpreadCountInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long after a spread VIP's hash slots are reassigned all nodes are assumed to have applied the change, whatever they report.
    /// </summary>
    public TimeSpan SlotSettleTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long packets of a spread VIP are still forwarded to a node that has fallen silent. This covers the node's connections, and its
    /// hash slots until their next holder knows that it has them. There are two reasons: a node on a busy machine can appear dead briefly,
    /// and a dead node's slots may contain connections of other nodes, which an uninformed new holder would reset.
    /// </summary>
    public TimeSpan SuspicionGrace { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a node's process may stall before new clients of spread VIPs go to other nodes. It keeps its connections.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The delay from releasing the addresses to closing the listeners if VIPs are spread. By then no peer forwards new clients to this
    /// node.
    /// </summary>
    public TimeSpan SpreadGrace { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>The delay from releasing the addresses to closing the listeners, so that handshakes in progress can complete.</summary>
    public TimeSpan AcceptGrace { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Returns these timings with unused features polled only at the report interval, to save wake-ups on an idle node.</summary>
    public NodeTimings WithIdleIntervals(ServiceSettings settings) => this with
    {
        StickInterval = settings.Backends.Any(backend => backend.Balancing.Stick is not null) ? StickInterval : ReportInterval,
        LimitInterval = settings.Frontends.Any(frontend => !frontend.Limits.IsEmpty) ? LimitInterval : ReportInterval,
    };
}
