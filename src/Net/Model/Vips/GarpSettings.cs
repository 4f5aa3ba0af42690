namespace HaActors.Net.Model.Vips;

/// <summary>
/// How an owner announces its addresses: by gratuitous ARP, or for IPv6 by unsolicited neighbour advertisements. Mostly keepalived's garp_*
/// keywords.
/// </summary>
/// <param name="Repeat">
/// Rounds per burst, each with one announcement per address, 1-100 (garp_master_repeat, default 5 in keepalived).
/// </param>
/// <param name="Delay">
/// Time from the first burst to the second, 0-60 s; 0 sends no second burst (garp_master_delay, default 5 s in keepalived).
/// </param>
/// <param name="Refresh">Time between refresh rounds while Master, 0-86400 s; 0 sends none (garp_master_refresh).</param>
public sealed record GarpSettings(int Repeat, TimeSpan Delay, TimeSpan Refresh)
{
    /// <summary>
    /// Time between the rounds of a burst, 1 ms-10 s (garp_interval, which in keepalived applies between any two frames).
    /// </summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>Rounds per refresh, 1-100 (garp_master_refresh_repeat, default 1 in keepalived).</summary>
    public int RefreshRepeat { get; init; } = 1;

    /// <summary>Rounds sent after a lower-priority advert, 0-100 (garp_lower_prio_repeat, which keepalived defaults to Repeat).</summary>
    public int LowerPrioRepeat { get; init; } = 1;

    /// <summary>
    /// Time from the rounds sent after a lower-priority advert to a second burst of the same size, 0-60 s; 0 sends none
    /// (garp_lower_prio_delay, which keepalived defaults to Delay).
    /// </summary>
    public TimeSpan LowerPrioDelay { get; init; }

    /// <summary>
    /// The maximum number of probes sent to each known neighbour after a takeover, 0-10. Probing stops when the neighbour replies; 0
    /// disables it.
    /// </summary>
    public int Verify { get; init; }

    /// <summary>Whether the owner observes where the gateway sends the VIP, and announces it until that is right.</summary>
    public bool ProbesGateway { get; init; }
}
