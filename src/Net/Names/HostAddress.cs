using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Names;

/// <summary>What is known of a host's address.</summary>
/// <param name="Address">The last one that was found; null: none ever was.</param>
/// <param name="Failure">A sentence on why the last lookup found none; empty: it did, or none has ended yet.</param>
public sealed record HostAddress(IPAddress? Address, string Failure)
{
    /// <summary>Before the first lookup has ended.</summary>
    public static HostAddress Awaited { get; } = new(null, "");

    /// <summary>Whether the first lookup has yet to end.</summary>
    public bool IsAwaited => this == Awaited;

    /// <summary>
    /// After a lookup. The address stays the same for as long as it is among those found, as name servers give them in another order each time;
    /// else it is the first of IPv4, and one of IPv6 only where there is no other.
    /// </summary>
    /// <param name="found">At least one.</param>
    internal HostAddress After(IPAddress[] found) => new(
        found.FirstOrDefault(address => address.Equals(Address))
            ?? found.FirstOrDefault(address => address.AddressFamily == AddressFamily.InterNetwork)
            ?? found[0],
        "");
}
