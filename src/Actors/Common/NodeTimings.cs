using HaActors.Net.Model;

namespace HaActors.Actors.Common;

/// <summary>The intervals and timeouts of the actors; all above zero. Tests shorten them.</summary>
public sealed record NodeTimings
{
    /// <summary>How often a node reports to its peers when nothing changes.</summary>
    public TimeSpan ReportInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long two hosts must share a node name before a warning is logged. The delay is needed because a node that restarts at another
    /// address briefly looks like two hosts.
    /// </summary>
    public TimeSpan DuplicateNameDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long changes are collected before they are reported together.</summary>
    public TimeSpan ReportDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The age at which a report is stale and no longer shows which VIPs its node owns.</summary>
    public TimeSpan ReportTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a node waits for a placement plan before it joins the VIP elections with priorities derived from its own configuration (the
    /// fallback ranking).
    /// </summary>
    public TimeSpan FallbackAfter { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a node may be cut off from the majority and still get its VIPs back. After a longer time, the clients are connected to the
    /// nodes that took over, so those nodes keep the VIPs.
    /// </summary>
    public TimeSpan CutOffAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Timeout for each step of a handover. An unhealthy owner gives its address up without a handover after this time.</summary>
    public TimeSpan HandoverTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How long a drain or pin command may take to appear in a placement plan before it is reported as failed. The value must allow for a
    /// two-node cluster that has lost a node: it can plan again only after <c>acceptable-pause</c> and an early removal, by default 5.5 s
    /// including a heartbeat. The operator's client waits for 10 s.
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

    /// <summary>How long an open frontend waits for the first check results of a backend that a reload adds to it.</summary>
    public TimeSpan FirstCheckTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The same after an upgrade, when no server has a result yet and the previous worker serves meanwhile.</summary>
    public TimeSpan FirstCheckTimeoutAfterUpgrade { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// When a node with many servers starts, most of its first health checks are deferred until every VIP has an owner. This is the maximum
    /// time for which they are deferred.
    /// </summary>
    public TimeSpan DeferredChecksTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for releasing all addresses in a graceful stop.</summary>
    public TimeSpan ReleaseTimeout { get; init; } = TimeSpan.FromSeconds(5);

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
    /// How long a node's process may stall before new clients of spread VIPs go to other nodes. The stalled node keeps its existing
    /// connections.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The delay from releasing the addresses to closing the listeners if VIPs are spread. By then no peer forwards new clients to this
    /// node.
    /// </summary>
    public TimeSpan SpreadGrace { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>The delay from releasing the addresses to closing the listeners, so that handshakes in progress can complete.</summary>
    public TimeSpan AcceptGrace { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Returns a copy of these timings in which features that the settings do not use are polled only once per report interval. This saves
    /// wake-ups on an idle node.
    /// </summary>
    public NodeTimings WithIdleIntervals(NodeConfiguration settings) => this with
    {
        StickInterval = settings.Backends.Any(backend => backend.Balancing.Stick is not null) ? StickInterval : ReportInterval,
        LimitInterval = settings.Frontends.Any(frontend => !frontend.Limits.IsEmpty)
            || settings.Scripts.Any(entry => !entry.Script.Counters.IsEmpty) ? LimitInterval : ReportInterval,
    };
}
