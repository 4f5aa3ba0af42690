using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Names;

/// <summary>The resolution state of a host name.</summary>
/// <param name="Address">The last address found; null if none was ever found.</param>
/// <param name="Failure">Why the last lookup failed; empty if it succeeded or none has completed.</param>
public sealed record HostAddress(IPAddress? Address, string Failure)
{
    /// <summary>The state before the first lookup completes.</summary>
    public static HostAddress Pending { get; } = new(null, "");

    public bool IsPending => this == Pending;

    /// <summary>
    /// Returns the state after a lookup. Keeps the current address while it is among the results, because name servers rotate the order of
    /// their records. If the current address is gone, picks the first IPv4 address, or an IPv6 address if no IPv4 address was found.
    /// </summary>
    /// <param name="found">At least one address.</param>
    internal HostAddress AfterLookup(IPAddress[] found) => new(
        found.FirstOrDefault(address => address.Equals(Address))
            ?? found.FirstOrDefault(address => address.AddressFamily == AddressFamily.InterNetwork)
            ?? found[0],
        "");
}
