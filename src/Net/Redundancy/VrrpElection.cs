using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>The election logic common to both VRRP versions.</summary>
internal abstract class VrrpElection : Election
{
    public override long AdvertInterval(byte priority, long interval) => interval;

    public override int Compare(byte otherPriority, long otherInterval, byte priority, long interval) => otherPriority.CompareTo(priority);

    public override bool YieldsTie(WireAddress other, WireAddress own) => other.CompareTo(own) >= 0;
}

/// <summary>
/// RFC 3768 section 6.1: Skew_Time is a fraction of a second regardless of the interval, and all nodes use the same interval.
/// </summary>
internal sealed class Vrrp2Election : VrrpElection
{
    private const long MicrosecondsPerSecond = 1_000_000;

    public override long SkewTime(byte priority, long masterInterval) => VrrpTimers.SkewTime(priority, MicrosecondsPerSecond);

    public override long MasterDownInterval(byte priority, long interval, long masterInterval) =>
        3 * interval + VrrpTimers.SkewTime(priority, MicrosecondsPerSecond);
}

/// <summary>RFC 9568 sections 6.1 and 6.4.</summary>
internal sealed class Vrrp3Election : VrrpElection
{
    public override long SkewTime(byte priority, long masterInterval) => VrrpTimers.SkewTime(priority, masterInterval);

    public override long MasterDownInterval(byte priority, long interval, long masterInterval) =>
        VrrpTimers.MasterDownInterval(priority, masterInterval);
}
