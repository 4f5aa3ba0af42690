using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Netlink;

/// <summary>Finds how long an interface passes no frames while a bond below it changes to another port.</summary>
internal static class BondFailover
{
    // From linux/if_link.h.
    private const ushort Master = 10;               // IFLA_MASTER
    private const ushort ParentNamespace = 37;      // IFLA_LINK_NETNSID
    private const ushort Miimon = 3;                // IFLA_BOND_MIIMON
    private const ushort DownDelay = 5;             // IFLA_BOND_DOWNDELAY
    private const ushort ArpInterval = 7;           // IFLA_BOND_ARP_INTERVAL

    // The ARP monitor gives a port up after two intervals without a frame, and notices that within a third.
    private const int ArpIntervals = 3;

    // For the switches to learn the new port.
    private const int MarginMilliseconds = 25;

    // Clients are better served by a takeover than by waiting for a slower bond.
    private const int MaxMilliseconds = 1000;

    // The kernel's MAX_NEST_DEV.
    private const int MaxDepth = 8;

    /// <summary>Zero if there is no bond, or if the links cannot be read.</summary>
    public static TimeSpan ReadTime(int index)
    {
        try
        {
            using var socket = new NetlinkSocket();
            var buffer = new byte[32 * 1024];
            var end = NetlinkMessage.Begin(
                buffer, NetlinkMessage.GetLink, NetlinkMessage.Request | NetlinkMessage.Dump, NetlinkMessage.LinkSize);
            var links = new List<Layer>();
            NetlinkDump.Read(socket, buffer, end, NetlinkMessage.NewLink, "RTM_GETLINK", body => links.Add(Parse(body)));
            return FindTime(links, index);
        }
        catch (LinuxException)
        {
            return TimeSpan.Zero;
        }
    }

    /// <summary>Follows VLANs to their parents and bridges to their ports.</summary>
    internal static TimeSpan FindTime(List<Layer> links, int index)
    {
        var layers = links.FindAll(link => link.Index == index);
        for (var depth = 0; depth < MaxDepth; depth++)
        {
            var below = links.Where(lower => layers.Exists(upper => upper.Parent == lower.Index || lower.Master == upper.Index));
            layers = [.. layers.Union(below)];
        }

        var detection = layers.Select(link => link.DetectionMilliseconds).Where(time => time <= MaxMilliseconds).DefaultIfEmpty().Max();
        return TimeSpan.FromMilliseconds(detection == 0 ? 0 : detection + MarginMilliseconds);
    }

    internal static Layer Parse(ReadOnlySpan<byte> body)
    {
        var attributes = body[NetlinkMessage.LinkSize..];
        var info = NetlinkMessage.FindAttribute(attributes, NetlinkMessage.LinkKind);
        var kind = NetlinkMessage.ReadText(info, NetlinkMessage.KindName);
        var bond = kind == "bond" ? NetlinkMessage.FindAttribute(info, NetlinkMessage.KindData) : [];
        var hasLocalParent = NetlinkMessage.FindAttribute(attributes, ParentNamespace).IsEmpty;
        return new Layer(
            MemoryMarshal.Read<int>(body[4..]),
            hasLocalParent ? NetlinkMessage.ReadNumber(attributes, NetlinkMessage.LinkParent) : 0,
            NetlinkMessage.ReadNumber(attributes, Master),
            (long)NetlinkMessage.ReadNumber(bond, Miimon) + NetlinkMessage.ReadNumber(bond, DownDelay)
            + (ArpIntervals * (long)NetlinkMessage.ReadNumber(bond, ArpInterval)));
    }

    /// <param name="Parent">The index of the link that this one is stacked on, or 0.</param>
    /// <param name="Master">The index of the bridge or bond of which this link is a port, or 0.</param>
    /// <param name="DetectionMilliseconds">For a bond, how long it takes to give up a port; otherwise 0.</param>
    internal sealed record Layer(int Index, int Parent, int Master, long DetectionMilliseconds);
}
