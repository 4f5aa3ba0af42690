namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>
/// Decides whether one frontend is blocked, from its packet counters and from the inspection of the machine. Performs no I/O.
/// </summary>
internal sealed class PathHealth
{
    // The number of lost packets that indicates a block. A client whose SYN is dropped sends this many SYNs within three seconds.
    private const int MinLostPackets = 3;

    // How long losses are ignored after a connection has passed. A packet filter that admits only some clients is not a fault.
    private static readonly TimeSpan PassValidity = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LossValidity = TimeSpan.FromMinutes(5);

    private PathTotals _last;
    private PathTotals _lost;           // since the last connection that passed
    private PathTotals _atFinding;
    private string? _finding;
    private TimeSpan? _passedAt;
    private TimeSpan _lostAt;

    /// <param name="finding">The cause that <see cref="ForwardingInspection"/> has found, or null.</param>
    /// <param name="now">Monotonic time.</param>
    /// <returns>The cause and its remedy; null if the frontend is not blocked.</returns>
    public string? Update(PathTotals totals, string? finding, TimeSpan now)
    {
        var change = totals - _last;
        _last = totals;
        if (change.Passed > 0)
            (_lost, _passedAt) = (default, now);
        else if (change != default)
            (_lost, _lostAt) = (_lost + change, now);
        else if (now - _lostAt > LossValidity)
            _lost = default;

        // The cause that the inspection found has been fixed. It explains the losses so far, so they no longer count.
        if (_finding is not null && finding is null)
            _lost = default;
        if (finding != _finding)
            (_finding, _atFinding) = (finding, totals);

        // If connections get through, trust that over the inspection's finding, because the inspection can only guess the clients'
        // interface.
        var since = totals - _atFinding;
        if (finding is not null && (since.Passed == 0 || since.Passed < since.Translated * 0.9))
            return finding;
        return now - _passedAt < PassValidity ? null : DiagnoseLoss(_lost);
    }

    private static string? DiagnoseLoss(PathTotals lost) => lost switch
    {
        { Routed: >= MinLostPackets } =>
            "the packet filter drops its connections. Add `ct status dnat accept` to the forward chain,"
            + " or to the input chain for servers on this machine.",
        { Translated: >= MinLostPackets } =>
            "its connections are translated but not routed. Check the route to the servers, forwarding and rp_filter of the interface,"
            + " prerouting rules, and on a bridge net.bridge.bridge-nf-call-iptables.",
        { Untracked: >= MinLostPackets } =>
            "a notrack rule of the packet filter exempts its packets from connection tracking, which NAT needs."
            + " Remove the rule for the frontend's ports.",
        _ => null,
    };
}
