using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>
/// The protocol-specific parts of the election: ranking and timers. There is one stateless, thread-safe instance per protocol. Intervals
/// and results are in microseconds. Priorities are always 1-254, regardless of the protocol's wire format.
/// </summary>
public abstract class Election
{
    /// <summary>VRRP version 2.</summary>
    public static Election Vrrp2 { get; } = new Vrrp2Election();

    /// <summary>VRRP version 3.</summary>
    public static Election Vrrp3 { get; } = new Vrrp3Election();

    /// <summary>CARP version 2.</summary>
    public static Election Carp { get; } = new CarpElection();

    /// <summary>Returns the election for a protocol.</summary>
    public static Election ForProtocol(RedundancyProtocol protocol) => protocol switch
    {
        RedundancyProtocol.Vrrp2 => Vrrp2,
        RedundancyProtocol.Vrrp3 => Vrrp3,
        RedundancyProtocol.Carp => Carp,
        _ => throw new ArgumentOutOfRangeException(nameof(protocol), protocol, "unknown protocol"),
    };

    /// <summary>The time between two adverts of a Master.</summary>
    /// <param name="interval">The configured interval.</param>
    public abstract long AdvertInterval(byte priority, long interval);

    /// <summary>
    /// How long a Backup waits before it takes over from a Master that has released the address or ranks lower. The highest-priority Backup
    /// waits least.
    /// </summary>
    /// <param name="masterInterval">Learned from the Master.</param>
    public abstract long SkewTime(byte priority, long masterInterval);

    /// <summary>How long the Master may be silent before a Backup takes over.</summary>
    /// <param name="interval">The configured interval.</param>
    /// <param name="masterInterval">Learned from the Master.</param>
    public abstract long MasterDownInterval(byte priority, long interval, long masterInterval);

    /// <summary>Returns a positive value if the other node's last advert outranks this node, and 0 for a tie.</summary>
    /// <param name="interval">The locally configured interval.</param>
    /// <param name="otherInterval">The interval in the other node's advert.</param>
    public abstract int Compare(byte otherPriority, long otherInterval, byte priority, long interval);

    /// <summary>Whether this node yields to another Master of equal rank.</summary>
    /// <param name="other">The source address of the other Master's adverts.</param>
    /// <param name="own">The local source address, in the same family.</param>
    public abstract bool YieldsTie(WireAddress other, WireAddress own);
}
