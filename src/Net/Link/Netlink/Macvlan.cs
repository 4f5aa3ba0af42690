using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link.Netlink;

/// <summary>A link, with the properties that identify it as ours.</summary>
/// <param name="Kind">For example macvlan; empty for a physical link.</param>
/// <param name="Alias">Its ifalias.</param>
internal readonly record struct LinkDescription(int Index, string Name, string Kind, string Alias);

/// <summary>
/// Manages macvlan links, which add a second MAC address to an interface. Works in the calling thread's namespace. Each call blocks on the
/// kernel, for about 10 ms if a link goes down. Results are 0 or errno.
/// </summary>
internal static class Macvlan
{
    public const string Kind = "macvlan";

    // MACVLAN_MODE_PRIVATE of linux/if_link.h. Private mode receives frames from another holder of the same MAC address; the default mode
    // drops them.
    private const uint Private = 1;

    private const int MaxMessageLength = 512;

    /// <summary>Finds a link by name; null if there is none.</summary>
    public static LinkDescription? Find(string name)
    {
        LinkDescription? found = null;
        Span<byte> message = stackalloc byte[MaxMessageLength];
        var end = NetlinkMessage.Begin(message, NetlinkMessage.GetLink, NetlinkMessage.Request, NetlinkMessage.LinkSize);
        end = NetlinkMessage.Append(message, end, NetlinkMessage.LinkName, ToCString(name));
        _ = Execute(message, end, link => found = link);
        return found;
    }

    /// <summary>Every link.</summary>
    public static IReadOnlyList<LinkDescription> ListLinks()
    {
        var all = new List<LinkDescription>();
        Span<byte> message = stackalloc byte[MaxMessageLength];
        var end =
            NetlinkMessage.Begin(message, NetlinkMessage.GetLink, NetlinkMessage.Request | NetlinkMessage.Dump, NetlinkMessage.LinkSize);
        _ = Execute(message, end, all.Add);
        return all;
    }

    /// <summary>Creates a link in the down state. Returns EEXIST if the name is taken.</summary>
    public static int Create(string name, int parent, MacAddress mac)
    {
        Span<byte> message = stackalloc byte[MaxMessageLength];
        Span<byte> data = stackalloc byte[16];
        Span<byte> kind = stackalloc byte[64];
        Span<byte> address = stackalloc byte[MacAddress.Size];
        ReadOnlySpan<uint> mode = [Private];
        ReadOnlySpan<int> link = [parent];
        mac.Write(address);
        data = data[..NetlinkMessage.Append(data, 0, NetlinkMessage.MacvlanMode, MemoryMarshal.AsBytes(mode))];
        kind = kind[
            ..NetlinkMessage.Append(
                kind,
                NetlinkMessage.Append(kind, 0, NetlinkMessage.KindName, Encoding.ASCII.GetBytes(Kind)),
                NetlinkMessage.KindData,
                data)];
        var end = NetlinkMessage.Begin(
            message,
            NetlinkMessage.NewLink,
            NetlinkMessage.Request | NetlinkMessage.Acknowledge | NetlinkMessage.Create | NetlinkMessage.Exclusive,
            NetlinkMessage.LinkSize);
        end = NetlinkMessage.Append(message, end, NetlinkMessage.LinkParent, MemoryMarshal.AsBytes(link));
        end = NetlinkMessage.Append(message, end, NetlinkMessage.LinkName, ToCString(name));
        end = NetlinkMessage.Append(message, end, NetlinkMessage.LinkAddress, address);
        return Execute(message, NetlinkMessage.Append(message, end, NetlinkMessage.LinkKind, kind), null);
    }

    /// <summary>Sets the ifalias, which the kernel does not accept at creation.</summary>
    public static int SetAlias(int index, string alias)
    {
        Span<byte> message = stackalloc byte[MaxMessageLength];
        return Execute(
            message,
            NetlinkMessage.Append(
                message, BeginMessage(message, NetlinkMessage.NewLink, index), NetlinkMessage.LinkAlias, Encoding.UTF8.GetBytes(alias)),
            null);
    }

    /// <summary>Sets a link down, so that it neither sends nor receives.</summary>
    public static int SetDown(int index)
    {
        Span<byte> message = stackalloc byte[MaxMessageLength];
        return Execute(message, NetlinkMessage.WriteLinkState(message, index, up: false), null);
    }

    public static int Delete(int index)
    {
        Span<byte> message = stackalloc byte[MaxMessageLength];
        return Execute(message, BeginMessage(message, NetlinkMessage.DelLink, index), null);
    }

    private static int BeginMessage(Span<byte> message, ushort type, int index)
    {
        var end = NetlinkMessage.Begin(message, type, NetlinkMessage.Request | NetlinkMessage.Acknowledge, NetlinkMessage.LinkSize);
        MemoryMarshal.Write(message[(NetlinkMessage.HeaderSize + 4)..], index);
        return end;
    }

    private static byte[] ToCString(string name) => Encoding.UTF8.GetBytes(name + '\0');

    private static int Execute(Span<byte> message, int end, Action<LinkDescription>? onLink)
    {
        using var socket = NetlinkSocket.TryOpen(out var errno);
        if (socket is null)
            return errno;
        var buffer = new byte[32 * 1024];
        return NetlinkDump.TryRead(socket, message[..end], buffer, NetlinkMessage.NewLink, body => onLink?.Invoke(ParseLink(body)));
    }

    private static LinkDescription ParseLink(ReadOnlySpan<byte> body)
    {
        var attributes = body[NetlinkMessage.LinkSize..];
        return new LinkDescription(
            MemoryMarshal.Read<int>(body[4..]),
            NetlinkMessage.ReadText(attributes, NetlinkMessage.LinkName),
            NetlinkMessage.ReadText(NetlinkMessage.FindAttribute(attributes, NetlinkMessage.LinkKind), NetlinkMessage.KindName),
            NetlinkMessage.ReadText(attributes, NetlinkMessage.LinkAlias));
    }
}
