using HaActors.Net.Wire;

namespace HaActors.Net.Link;

/// <summary>One address on one interface.</summary>
/// <param name="InterfaceIndex">The kernel's interface index.</param>
/// <param name="PrefixLength">0-32, or 0-128 for IPv6.</param>
public readonly record struct InterfaceAddress(int InterfaceIndex, WireAddress Address, byte PrefixLength)
{
    /// <summary>
    /// True if the interface is the VIP's dedicated virtual MAC link. Other addresses in the prefix are still routed through the node's own
    /// interface.
    /// </summary>
    public bool IsOnOwnLink { get; init; }

    /// <summary>The label of an IPv4 address, up to 15 ASCII characters; null for none. It is set only when the address is new.</summary>
    public string? Label { get; init; }

    /// <summary>The seconds after which the kernel removes the address unless it is renewed; 0 for the minimum.</summary>
    public uint Lifetime { get; init; }
}

/// <summary>The kernel's address table, as used by the redundancy thread. Calls never block or throw. Not thread-safe.</summary>
public interface IAddressTable
{
    /// <summary>Adds or renews addresses with a short lifetime that <see cref="Renew"/> must extend.</summary>
    /// <returns>0, or the errno of the first failure. The other addresses are still added.</returns>
    int Add(ReadOnlySpan<InterfaceAddress> addresses);

    /// <summary>Renews all lifetimes in one write, and restores addresses that another program has removed.</summary>
    /// <returns>0, or the errno of the first failure.</returns>
    int Renew(ReadOnlySpan<InterfaceAddress> addresses);

    /// <summary>
    /// Makes the node's own IPv6 addresses usable if duplicate address detection is pending, or has failed because another node held them
    /// until now. These addresses are permanent. Other addresses, and missing ones, are not changed.
    /// </summary>
    /// <returns>0, or the errno of the first failure.</returns>
    int SkipDuplicateDetection(ReadOnlySpan<InterfaceAddress> addresses);

    /// <summary>Sets a link up. Idempotent.</summary>
    /// <returns>0 or errno.</returns>
    int SetLinkUp(int interfaceIndex);

    /// <summary>Removes the addresses, whatever their prefix length. A missing address is not an error.</summary>
    /// <returns>0, or the errno of the first failure.</returns>
    int Remove(ReadOnlySpan<InterfaceAddress> addresses);
}
