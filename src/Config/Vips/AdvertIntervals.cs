using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads <c>advert-interval</c>. The valid range depends on what the protocol's adverts can encode.</summary>
internal static class AdvertIntervals
{
    /// <summary>Selects the protocol's default interval.</summary>
    private const string AutoKeyword = "auto";

    // The default of RFC 9568 section 5.2.7, keepalived and CARP.
    private static readonly TimeSpan Default = TimeSpan.FromSeconds(1);

    // Backups of adjacent ranks act 8 ms apart, which is enough to deliver an advert.
    private static readonly TimeSpan Election = TimeSpan.FromMilliseconds(50);

    // Above this number of VIPs, the election interval grows. At 5,000 adverts per second, the queues of three busy machines overflowed.
    private const int MaxVipsAtDefault = 32;

    /// <summary>RFC 9568 section 5.2.7: Max Advertise Interval has 12 bits of centiseconds.</summary>
    private static readonly IntervalRange Vrrp3 = new(
        TimeSpan.FromMilliseconds(10),
        TimeSpan.FromMilliseconds(40950),
        "vrrp3 adverts encode the interval in centiseconds");

    /// <summary>RFC 3768 section 5.3.7: Adver Int is a byte of seconds.</summary>
    private static readonly IntervalRange Vrrp2 = new(
        TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(255), "vrrp2 adverts encode the interval in seconds");

    /// <summary>FreeBSD netinet/ip_carp.h: advbase is one byte of seconds and not 0. 255 means that the Master resigns.</summary>
    private static readonly IntervalRange Carp = new(
        TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(254), "carp adverts encode the interval in seconds");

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
            return Default;
        var interval =
            section.GetDuration(scalar, range.Min, range.Max, $" with protocol {protocol.ToString().ToLowerInvariant()}, or {AutoKeyword}");
        if (interval.Ticks % range.Min.Ticks != 0)
            section.Reading.Fail(scalar, $"must be a multiple of {Durations.Format(range.Min)}: {range.Reason}");
        return interval;
    }

    /// <summary>Reads <see cref="VipSettings.ElectionInterval"/>. A configured interval is used for elections too.</summary>
    public static TimeSpan ReadElectionInterval(Section section, RedundancyProtocol protocol) =>
        protocol == RedundancyProtocol.Vrrp3 && section.GetScalar("advert-interval") is not { Text: not AutoKeyword }
            ? Election
            : TimeSpan.Zero;

    /// <summary>Doubles the election interval each time the number of VIPs doubles, so that adding one VIP rarely changes it.</summary>
    public static ImmutableArray<VipSettings> ScaleForVipCount(ImmutableArray<VipSettings> vips)
    {
        var interval = Election;
        var count = vips.Count(vip => vip.ElectionInterval > TimeSpan.Zero);
        for (var maxVips = MaxVipsAtDefault; count > maxVips && 2 * interval < Default; maxVips *= 2)
            interval *= 2;

        return [.. vips.Select(vip => vip.ElectionInterval > TimeSpan.Zero ? vip with { ElectionInterval = interval } : vip)];
    }

    /// <param name="Min">The shortest interval. Every valid interval is a multiple of it.</param>
    private sealed record IntervalRange(TimeSpan Min, TimeSpan Max, string Reason);
}
