using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Netlink;

/// <summary>
/// Lists interfaces, and uses kernel notifications to detect changes to them or their IPv4 addresses. Not thread-safe; bound to the network
/// namespace of the creating thread.
/// </summary>
internal sealed class InterfaceChanges : IDisposable
{
    private const string Loopback = "lo";
    private const uint SettingsGroup = 1 << 23;     // RTNLGRP_IPV4_NETCONF, which reports changes of rp_filter

    private readonly NetlinkSocket _socket = new(NetlinkSocket.LinkGroup | NetlinkSocket.AddressGroup | SettingsGroup);
    private readonly byte[] _buffer = new byte[32 * 1024];
    private bool _isNew = true;

    public InterfaceChanges() => NetlinkAddressTable.FilterOutRenewals(_socket);

    /// <summary>Returns whether anything has changed since the last call. The first call returns true. Never blocks.</summary>
    public bool ConsumeChanges()
    {
        var any = _isNew;
        _isNew = false;
        while (_socket.Receive(_buffer) is > 0 or -Errno.NoBufferSpace)
            any = true;     // lost notifications count as changes
        return any;
    }

    /// <summary>
    /// Lists the interfaces except lo and those that this program created. Each entry includes the interface's first IPv4 address that is
    /// not one of our VIPs, or an empty string if it has none.
    /// </summary>
    /// <exception cref="LinuxException">No file descriptor is available.</exception>
    public static IReadOnlyList<(string Interface, string Address)> ListInterfaces()
    {
        var addresses = ReadOwnAddresses();
        return [.. Macvlan.ListLinks().Where(link => link.Name != Loopback && link.Name.All(IsSafeCharacter) && !VirtualLinks.IsOurs(link))
            .Select(link => (link.Name, addresses.TryGetValue(link.Index, out var address) ? $"{address}" : ""))];
    }

    public void Dispose() => _socket.Dispose();

    // Limits the characters in interface names. The names are inserted into scripts, and the kernel allows quotation marks and asterisks in
    // them.
    private static bool IsSafeCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-' or '@';

    private static Dictionary<int, IPAddress> ReadOwnAddresses()
    {
        using var socket = new NetlinkSocket();
        var buffer = new byte[32 * 1024];
        var end = NetlinkMessage.Begin(
            buffer, NetlinkMessage.GetAddress, NetlinkMessage.Request | NetlinkMessage.Dump, NetlinkMessage.AddressSize);
        buffer[NetlinkMessage.HeaderSize] = NetlinkMessage.Inet;
        var found = new Dictionary<int, IPAddress>();
        _ = NetlinkDump.TryRead(socket, buffer.AsSpan(0, end), buffer, NetlinkMessage.NewAddress, body =>
        {
            // struct ifaddrmsg: family, prefix length, flags, scope, index.
            if (NetlinkAddressTable.IsOwnV4(body)
                && NetlinkMessage.FindAttribute(body[NetlinkMessage.AddressSize..], NetlinkMessage.IfaLocal) is { Length: 4 } address)
            {
                found.TryAdd(MemoryMarshal.Read<int>(body[4..]), new IPAddress(address));
            }
        });
        return found;
    }
}
