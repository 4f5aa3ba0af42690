using System.Buffers.Binary;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>
/// CARP as implemented in FreeBSD's netinet/ip_carp.c and ucarp's carp.c. A node advertises every advbase + advskew/256 seconds, and a
/// shorter interval ranks higher. The priority is 254 minus advskew. The configured interval is advbase.
/// </summary>
internal sealed class CarpElection : Election
{
    /// <summary>
    /// Number of missed advbase intervals after which a Master is dead. This is ucarp's default dead ratio, and is fixed in FreeBSD.
    /// </summary>
    public const int DeadRatio = 3;

    private const byte MaxSkew = 254;
    private const long MicrosecondsPerSecond = 1_000_000;

    /// <summary>Converts a priority (254-1) to an advskew (0-253).</summary>
    public static byte AdvSkew(byte priority) => (byte)(MaxSkew - priority);

    /// <summary>
    /// Converts a CARP advert to a state machine event. The event has priority 0 (a release) if the sender resigns, is demoted, or
    /// advertises so slowly that it would time out. A demoted sender loses because OpenBSD compares the demotion counter first, and ours is
    /// always 0. A slow sender loses because ucarp and FreeBSD replace such a Master immediately.
    /// </summary>
    /// <param name="interval">The local advbase, in microseconds.</param>
    public static RedundancyEvent ToEvent(in CarpAdvert advert, long interval)
    {
        var other = advert.AdvBase * MicrosecondsPerSecond + SkewMicroseconds(advert.AdvSkew);
        var releases = advert.IsBowOut || advert.Demotion > 0 || other > DeadRatio * interval;
        var priority = releases ? 0 : Math.Max(1, MaxSkew - advert.AdvSkew);
        return RedundancyEvent.ForAdvert((byte)priority, advert.Source, other);
    }

    public override long AdvertInterval(byte priority, long interval) => interval + SkewMicroseconds(AdvSkew(priority));

    public override long SkewTime(byte priority, long masterInterval) => SkewMicroseconds(AdvSkew(priority));

    /// <summary>Uses the local advbase, because a CARP Backup does not adopt the Master's advbase.</summary>
    public override long MasterDownInterval(byte priority, long interval, long masterInterval) =>
        DeadRatio * interval + SkewMicroseconds(AdvSkew(priority));

    public override int Compare(byte otherPriority, long otherInterval, byte priority, long interval) =>
        AdvertInterval(priority, interval).CompareTo(otherInterval);

    /// <summary>
    /// The lower address stays Master. IPv4 addresses are compared last byte first, because ucarp compares them in little-endian memory
    /// order.
    /// </summary>
    public override bool YieldsTie(WireAddress other, WireAddress own) => own.IsV4
        ? BinaryPrimitives.ReverseEndianness(other.V4) <= BinaryPrimitives.ReverseEndianness(own.V4)
        : other.CompareTo(own) <= 0;

    private static long SkewMicroseconds(byte advSkew) => advSkew * MicrosecondsPerSecond / 256;
}
