using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link.Netlink;

/// <summary>A change of an interface.</summary>
/// <param name="Index">0 if notifications were lost and every interface must be checked.</param>
/// <param name="HasCarrier">Also false if the interface is gone.</param>
/// <param name="IsGone">The interface was removed, or moved to another namespace.</param>
internal readonly record struct LinkNotice(int Index, bool HasCarrier, bool IsGone)
{
    /// <summary>The MAC address; default if the notification has none.</summary>
    public MacAddress Mac { get; init; }

    /// <summary>An IPv4 address that was removed; default if the notification is about the interface itself.</summary>
    public WireAddress Removed { get; init; }
}

/// <summary>
/// Reads kernel notifications of carrier changes, MAC address changes and removed IPv4 addresses. Single reader; bound to the namespace of
/// the creating thread.
/// </summary>
internal sealed class LinkWatcher : IDisposable
{
    private const byte AnyFamily = 0;   // ifi_family AF_UNSPEC, linux/rtnetlink.h struct ifinfomsg

    private readonly NetlinkSocket _socket = new(NetlinkSocket.LinkGroup | NetlinkSocket.AddressGroup);
    private readonly byte[] _buffer = new byte[32 * 1024];
    private int _start;
    private int _end;

    public LinkWatcher() => NetlinkAddressTable.FilterOutRenewals(_socket);

    /// <summary>The descriptor to poll. It is readable when <see cref="TryReadNext"/> has a notice to return.</summary>
    public int Fd => _socket.Fd;

    /// <summary>The next notice; false if none is waiting.</summary>
    public bool TryReadNext(out LinkNotice notice)
    {
        notice = default;
        while (true)
        {
            ReadOnlySpan<byte> rest = _buffer.AsSpan(_start.._end);
            if (NetlinkMessage.TryReadNext(ref rest, out var type, out var body))
            {
                _start = _end - rest.Length;
                if (type == NetlinkMessage.DelAddress && body.Length >= NetlinkMessage.AddressSize
                    && NetlinkMessage.FindAttribute(body[NetlinkMessage.AddressSize..], NetlinkMessage.IfaLocal)
                        is { Length: WireAddress.V4Size } address)
                {
                    notice = new LinkNotice(MemoryMarshal.Read<int>(body[4..]), HasCarrier: true, IsGone: false)
                    {
                        Removed = WireAddress.Read(address),
                    };
                    return true;
                }

                if (type is not (NetlinkMessage.NewLink or NetlinkMessage.DelLink) || body.Length < NetlinkMessage.LinkSize)
                    continue;
                if (body[0] != AnyFamily)
                    continue;   // a bridge uses the same messages for its ports, and a port that left the bridge still exists
                var carrier = type == NetlinkMessage.NewLink && InterfaceInfo.ParseCarrier(body);
                notice = new LinkNotice(MemoryMarshal.Read<int>(body[4..]), carrier, type == NetlinkMessage.DelLink)
                {
                    Mac = InterfaceInfo.ParseMac(body),
                };
                return true;
            }

            var length = _socket.Receive(_buffer);
            (_start, _end) = (0, Math.Max(0, length));
            if (length <= 0)
                return length == -Errno.NoBufferSpace;
        }
    }

    public void Dispose() => _socket.Dispose();
}
