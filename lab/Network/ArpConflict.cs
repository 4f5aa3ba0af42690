namespace HaActors.Lab.Network;

/// <summary>
/// A period in which two connected hosts both replied to ARP for one address. <para>The protocol bounds its duration. The lower-ranked host
/// yields when the first advert of the higher-ranked host reaches it (RFC 9568 section 6.4.3; CARP is the same), and that host sends at
/// least one advert per interval. The conflict may therefore last while those adverts are lost, plus one interval and the network delay.
/// Master_Down_Interval (three intervals plus Skew_Time, which is less than one interval) covers that extra interval and the time that the
/// hosts need to wake up, send and remove the address.</para>
/// </summary>
/// <param name="Address">The address.</param>
/// <param name="Hosts">The two hosts.</param>
/// <param name="Duration">The time from the first to the last probe round in which both replied.</param>
/// <param name="LostAdverts">The adverts from the higher-ranked host to the other that were lost in this period.</param>
/// <param name="AdvertLossDuration">The time from the first round to the last lost advert; zero if none was lost.</param>
/// <param name="ExtraDelay">The worst delay of the test switch itself in this period, plus any stall of a node.</param>
public sealed record ArpConflict(
    string Address, (string, string) Hosts, TimeSpan Duration, int LostAdverts, TimeSpan AdvertLossDuration, TimeSpan ExtraDelay)
{
    /// <summary>
    /// If one of the two hosts runs a third-party router, the longest time during the conflict in which that router sent no advert. More
    /// than one interval means that the router stalled: its kernel still replies to ARP, but the router neither defends nor releases the
    /// address.
    /// </summary>
    public TimeSpan ExternalRouterSilence { get; init; }

    /// <summary>Returns the longest duration that the protocol allows.</summary>
    /// <param name="interval">The advert interval.</param>
    /// <param name="jitter">The longest delay of a frame in the network.</param>
    public TimeSpan MaxAllowedDuration(TimeSpan interval, TimeSpan jitter) =>
        AdvertLossDuration + (4 * interval) + jitter + ExtraDelay
        + (ExternalRouterSilence > interval ? ExternalRouterSilence - interval : TimeSpan.Zero);

    public override string ToString() =>
        $"{Address}: {Hosts.Item1} and {Hosts.Item2} both answered for {Duration.TotalMilliseconds:0} ms, "
        + $"{LostAdverts} adverts lost in the first {AdvertLossDuration.TotalMilliseconds:0} ms";
}
