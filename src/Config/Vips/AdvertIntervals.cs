using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads <c>advert-interval</c>. The valid range depends on what the protocol's adverts can encode.</summary>
internal static class AdvertIntervals
{
    /// <summary>Selects the protocol's default interval.</summary>
    private const string AutoKeyword = "auto";

    // The slower advert interval that is used while cluster heartbeats monitor the Master. It equals keepalived's default. At this
    // interval, 250 VIPs send no more adverts than 13 VIPs do at the default interval of 50 ms.
    private static readonly TimeSpan ThrottledVrrp3 = TimeSpan.FromSeconds(1);

    // Above this number of VIPs, the default advert interval is increased. At the default interval, 32 VIPs send 640 adverts per second. In
    // a test with 5,000 adverts per second, the queues of three busy machines overflowed and Backups took over from Masters that were still
    // alive.
    private const int MaxVipsAtDefault = 32;

    /// <summary>RFC 9568 section 5.2.7: Max Advertise Interval has 12 bits of centiseconds.</summary>
    private static readonly IntervalRange Vrrp3 = new(
        TimeSpan.FromMilliseconds(10),
        TimeSpan.FromMilliseconds(40950),
        TimeSpan.FromMilliseconds(50),
        "vrrp3 adverts encode the interval in centiseconds");

    /// <summary>RFC 3768 section 5.3.7: Adver Int is a byte of seconds.</summary>
    private static readonly IntervalRange Vrrp2 = new(
        TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(255), TimeSpan.FromSeconds(1), "vrrp2 adverts encode the interval in seconds");

    /// <summary>FreeBSD netinet/ip_carp.h: advbase is one byte of seconds and not 0. 255 means that the Master resigns.</summary>
    private static readonly IntervalRange Carp = new(
        TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(254), TimeSpan.FromSeconds(1), "carp adverts encode the interval in seconds");

    /// <summary>Reads the key from a section or its fallbacks.</summary>
    public static TimeSpan Read(Section section, RedundancyProtocol protocol)
    {
        var range = protocol switch
        {
            RedundancyProtocol.Carp => Carp,
            RedundancyProtocol.Vrrp2 => Vrrp2,
            _ => Vrrp3,
        };
        if (section.GetScalar("advert-interval") is not { } scalar || scalar.Text == AutoKeyword)
            return range.Default;
        var interval =
            section.GetDuration(scalar, range.Min, range.Max, $" with protocol {protocol.ToString().ToLowerInvariant()}, or {AutoKeyword}");
        if (interval.Ticks % range.Min.Ticks != 0)
            section.Reading.Fail(scalar, $"must be a multiple of {Durations.Format(range.Min)}: {range.Reason}");
        return interval;
    }

    /// <summary>
    /// Reads the slower advert interval that is used while the nodes receive each other's heartbeats. Zero means that adverts are not
    /// slowed down, which is always the case if the interval is configured explicitly.
    /// </summary>
    public static TimeSpan ReadThrottled(Section section, RedundancyProtocol protocol) =>
        protocol == RedundancyProtocol.Vrrp3 && section.GetScalar("advert-interval") is not { Text: not AutoKeyword }
            ? ThrottledVrrp3
            : TimeSpan.Zero;

    /// <summary>
    /// Doubles the default advert interval each time the number of VIPs doubles. Because of these coarse steps, adding one VIP rarely
    /// changes the interval. The result stays below the slower interval that is used while heartbeats monitor the Master.
    /// </summary>
    public static ImmutableArray<VipSettings> ScaleForVipCount(ImmutableArray<VipSettings> vips)
    {
        var interval = Vrrp3.Default;
        for (var maxVips = MaxVipsAtDefault;
            vips.Count(vip => vip.ThrottledInterval > TimeSpan.Zero) > maxVips && 2 * interval < ThrottledVrrp3;
            maxVips *= 2)
        {
            interval *= 2;
        }

        return interval == Vrrp3.Default
            ? vips
            : [.. vips.Select(vip => vip.ThrottledInterval > TimeSpan.Zero ? vip with { AdvertInterval = interval } : vip)];
    }

    /// <param name="Min">The shortest interval. Every valid interval is a multiple of it.</param>
    private sealed record IntervalRange(TimeSpan Min, TimeSpan Max, TimeSpan Default, string Reason);
}
