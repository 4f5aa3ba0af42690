using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>
/// The interfaces, routes and bridges of the calling thread's network namespace (linux/rtnetlink.h, linux/if_link.h, linux/neighbour.h).
/// Needs no privileges. Any member may throw <see cref="LinuxException"/>.
/// </summary>
internal sealed partial class Topology : IDisposable
{
    private const ushort NewRoute = 24;         // RTM_NEWROUTE
    private const ushort GetRoute = 26;         // RTM_GETROUTE
    private const ushort NewNeighbour = 28;     // RTM_NEWNEIGH
    private const ushort GetNeighbour = 30;     // RTM_GETNEIGH
    private const int HeadSize = 12;            // struct rtmsg, struct ndmsg
    private const ushort Destination = 1;       // RTA_DST, NDA_DST
    private const ushort NeighbourMac = 2;      // NDA_LLADDR
    private const ushort RouteOutput = 4;       // RTA_OIF
    private const ushort RouteGateway = 5;      // RTA_GATEWAY
    private const ushort LinkMaster = 10;       // IFLA_MASTER
    private const ushort PortData = 5;          // IFLA_INFO_SLAVE_DATA
    private const ushort Hairpin = 4;           // IFLA_BRPORT_MODE
    private const ushort CallIptables = 36;     // IFLA_BR_NF_CALL_IPTABLES
    private const ushort CallIp6tables = 37;    // IFLA_BR_NF_CALL_IP6TABLES
    private const byte BridgeFamily = 7;        // AF_BRIDGE
    private const ushort Permanent = 0x80;      // NUD_PERMANENT: in a bridge's table, an address of this machine

    private readonly NetlinkSocket _socket = new();
    private readonly byte[] _buffer = new byte[32 * 1024];
    private Dictionary<int, Device>? _devices;
    private ILookup<WireAddress, int>? _addresses;
    private List<(int Device, byte[] Address, MacAddress Mac)>? _neighbours;
    private List<(int Device, byte[] Address, MacAddress Mac)>? _learned;

    private Dictionary<int, Device> Devices => _devices ??= ReadDevices();

    /// <summary>True for the names that container and VM runtimes give to their private networks.</summary>
    public static bool IsGuestNetwork(string name) => GuestNetworkRegex().IsMatch(name);

    /// <summary>The path from the clients of a bind address to a server.</summary>
    /// <param name="server">Null if the server's name has not been resolved.</param>
    public PacketPath PathOf(IPAddress bind, IPAddress? server, int port)
    {
        var path = new PacketPath(bind.AddressFamily == AddressFamily.InterNetwork, FindInputInterfaces(bind), port);
        return server is not null && RouteTo(server) is var (device, hop) ? path with { Output = device.Name, NextHop = hop } : path;
    }

    /// <summary>
    /// Finds the bridge port that would have to send a packet back to where it came from. With br_netfilter, Linux translates a packet
    /// inside the bridge and then switches it instead of routing it, and a bridge drops a frame whose output port is its input port.
    /// </summary>
    /// <returns>The port's name, or null if the path has no such port.</returns>
    public string? HairpinPortOf(PacketPath path)
    {
        var setting = $"net/bridge/bridge-nf-call-{(path.IsV4 ? "iptables" : "ip6tables")}";
        if (Devices.Values.FirstOrDefault(device => device.Name == path.Output) is not { Kind: "bridge" } bridge
            || !path.Inputs.Contains(bridge.Name) || !SystemSettings.Exists(setting)
            || (SystemSettings.Read(setting) == 0 && !(path.IsV4 ? bridge.FiltersV4 : bridge.FiltersV6)))
        {
            return null;
        }

        var (neighbours, learned) = (_neighbours ??= ReadNeighbours(family: 0), _learned ??= ReadNeighbours(BridgeFamily));
        var hop = path.NextHop!.GetAddressBytes();
        var mac = neighbours.FirstOrDefault(entry => entry.Device == bridge.Index && entry.Address.SequenceEqual(hop)).Mac;
        var ports = Devices.Values.Where(device => device.Master == bridge.Index).ToList();
        var candidates = ports.FindAll(port => learned.Any(entry => entry.Device == port.Index && entry.Mac == mac));
        if (candidates.Count == 0)
            candidates = ports;
        return candidates.Count > 0 && candidates.All(port => !port.IsHairpin && LeadsToClients(port)) ? candidates[0].Name : null;

        // The bridge port of a VM or container leads only to that guest, so clients do not arrive through it.
        bool LeadsToClients(Device port) => ports.Count == 1 || port.Kind is not ("veth" or "tun")
            || learned.Where(entry => entry.Device == port.Index).DistinctBy(entry => entry.Mac).Count() > 1;
    }

    /// <summary>True if the address belongs to another machine that is reached without a gateway.</summary>
    public bool IsNeighbour(IPAddress address) => RouteTo(address) is var (device, hop) && device.Name != "lo" && hop.Equals(address);

    /// <summary>The interfaces on which a host's packets arrive: the one that leads to it, with its macvlan links.</summary>
    public IEnumerable<string> ListInterfacesTo(IPAddress address)
    {
        return RouteTo(address) is var (device, _)
            ? Devices.Values.Where(each => LowerOf(each) == LowerOf(device)).Select(each => each.Name)
            : [];

        static int LowerOf(Device link) => link.Kind == Macvlan.Kind ? link.Parent : link.Index;
    }

    /// <summary>The bridges, each with the MAC addresses at which this machine receives on it: its own and those of its ports.</summary>
    public IEnumerable<IGrouping<string, MacAddress>> ListBridges() =>
        from bridge in Devices.Values
        where bridge.Kind == "bridge"
        from mac in Devices.Values.Where(each => each == bridge || each.Master == bridge.Index).Select(each => each.Mac).Distinct()
        group mac by bridge.Name;

    public void Dispose() => _socket.Dispose();

    private HashSet<string> FindInputInterfaces(IPAddress bind)
    {
        _addresses ??= ReadAddresses();
        var devices = _addresses[WireAddress.From(bind)].Select(Devices.GetValueOrDefault).OfType<Device>().ToList();
        // No local interface has the bind address, for example because another node holds the VIP. Use the interface of its subnet.
        if (devices.Count == 0 && RouteTo(bind) is { } route)
            devices.Add(route.Device);
        devices.RemoveAll(device => device.Name == "lo");
        if (devices.Count == 0)
            devices.AddRange(Devices.Values.Where(device => device.Name != "lo" && !IsGuestNetwork(device.Name)));
        var parents = devices.Where(device => device.Kind == Macvlan.Kind).Select(device => Devices.GetValueOrDefault(device.Parent));
        return [.. devices.Concat(parents.OfType<Device>()).Select(device => device.Name)];
    }

    private (Device Device, IPAddress NextHop)? RouteTo(IPAddress address)
    {
        var (bytes, devices) = (address.GetAddressBytes(), Devices);
        var end = NetlinkMessage.Begin(_buffer, GetRoute, NetlinkMessage.Request, HeadSize);
        _buffer[NetlinkMessage.HeaderSize] = bytes.Length == WireAddress.V4Size ? NetlinkMessage.Inet : NetlinkMessage.Inet6;
        _buffer[NetlinkMessage.HeaderSize + 1] = (byte)(bytes.Length * 8);
        end = NetlinkMessage.Append(_buffer, end, Destination, bytes);
        NetlinkMessage.End(_buffer, end);
        ReadOnlySpan<byte> reply = _buffer.AsSpan(0, _socket.Send(_buffer.AsSpan(0, end)) == 0 ? Math.Max(0, _socket.Receive(_buffer)) : 0);
        if (!NetlinkMessage.TryReadNext(ref reply, out var type, out var body) || type != NewRoute
            || !devices.TryGetValue(ReadIntAttribute(body[HeadSize..], RouteOutput), out var device))
        {
            return null;
        }

        var gateway = NetlinkMessage.FindAttribute(body[HeadSize..], RouteGateway);
        return (device, gateway.IsEmpty ? address : new IPAddress(gateway));
    }

    private Dictionary<int, Device> ReadDevices()
    {
        var devices = new Dictionary<int, Device>();
        Dump(NetlinkMessage.GetLink, NetlinkMessage.LinkSize, NetlinkMessage.NewLink, family: 0, body =>
        {
            var index = MemoryMarshal.Read<int>(body[4..]);
            var attributes = body[NetlinkMessage.LinkSize..];
            var info = NetlinkMessage.FindAttribute(attributes, NetlinkMessage.LinkKind);
            var data = NetlinkMessage.FindAttribute(info, NetlinkMessage.KindData);
            devices[index] = new Device(
                index, ReadStringAttribute(attributes, NetlinkMessage.LinkName), ReadStringAttribute(info, NetlinkMessage.KindName))
            {
                Mac = NetlinkMessage.FindAttribute(attributes, NetlinkMessage.LinkAddress) is { Length: MacAddress.Size } mac
                    ? MacAddress.Read(mac)
                    : default,
                Master = ReadIntAttribute(attributes, LinkMaster),
                Parent = ReadIntAttribute(attributes, NetlinkMessage.LinkParent),
                IsHairpin = NetlinkMessage.FindAttribute(NetlinkMessage.FindAttribute(info, PortData), Hairpin) is [1],
                FiltersV4 = NetlinkMessage.FindAttribute(data, CallIptables) is [1],
                FiltersV6 = NetlinkMessage.FindAttribute(data, CallIp6tables) is [1],
            };
        });
        return devices;
    }

    private ILookup<WireAddress, int> ReadAddresses()
    {
        var addresses = new List<(WireAddress Address, int Device)>();
        Dump(NetlinkMessage.GetAddress, NetlinkMessage.AddressSize, NetlinkMessage.NewAddress, family: 0, body =>
        {
            var address = NetlinkMessage.FindAttribute(body[NetlinkMessage.AddressSize..], NetlinkMessage.IfaAddress);
            if (address.Length is WireAddress.V4Size or WireAddress.V6Size)
                addresses.Add((WireAddress.Read(address), MemoryMarshal.Read<int>(body[4..])));
        });
        return addresses.ToLookup(entry => entry.Address, entry => entry.Device);
    }

    /// <summary>The ARP and ND caches, or with <see cref="BridgeFamily"/> the MAC addresses learned on bridge ports.</summary>
    private List<(int Device, byte[] Address, MacAddress Mac)> ReadNeighbours(byte family)
    {
        var entries = new List<(int, byte[], MacAddress)>();
        Dump(GetNeighbour, HeadSize, NewNeighbour, family, body =>
        {
            var isOwn = body[0] == BridgeFamily && (MemoryMarshal.Read<ushort>(body[8..]) & Permanent) != 0;
            var address = NetlinkMessage.FindAttribute(body[HeadSize..], Destination);
            if (!isOwn && NetlinkMessage.FindAttribute(body[HeadSize..], NeighbourMac) is { Length: MacAddress.Size } mac)
                entries.Add((MemoryMarshal.Read<int>(body[4..]), address.ToArray(), MacAddress.Read(mac)));
        });
        return entries;
    }

    private void Dump(ushort request, int headSize, ushort reply, byte family, Action<ReadOnlySpan<byte>> read)
    {
        var end = NetlinkMessage.Begin(_buffer, request, NetlinkMessage.Request | NetlinkMessage.Dump, headSize);
        _buffer[NetlinkMessage.HeaderSize] = family;
        NetlinkDump.Read(_socket, _buffer, end, reply, $"rtnetlink message {request}", read);
    }

    private static int ReadIntAttribute(ReadOnlySpan<byte> attributes, ushort type) =>
        NetlinkMessage.FindAttribute(attributes, type) is { Length: sizeof(int) } value ? MemoryMarshal.Read<int>(value) : 0;

    private static string ReadStringAttribute(ReadOnlySpan<byte> attributes, ushort type) =>
        Encoding.UTF8.GetString(NetlinkMessage.FindAttribute(attributes, type).TrimEnd((byte)0));

    [GeneratedRegex(@"^(docker|podman|cni|veth|virbr|lxcbr|lxdbr|br-([0-9a-f]{12}|\*)$)")]
    private static partial Regex GuestNetworkRegex();

    private sealed record Device(int Index, string Name, string Kind)
    {
        public MacAddress Mac { get; init; }

        public int Master { get; init; }

        public int Parent { get; init; }

        public bool IsHairpin { get; init; }

        public bool FiltersV4 { get; init; }

        public bool FiltersV6 { get; init; }
    }
}
