using System.Buffers.Binary;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering.Flows;

/// <summary>
/// A conntrack entry (linux/netfilter/nfnetlink_conntrack.h). Valid only as long as the netlink message that contains it.
/// </summary>
internal readonly ref struct TrackedConnection
{
    public const byte Tcp = 6;
    public const byte Udp = 17;

    private const ushort Nested = 0x8000;           // NLA_F_NESTED, linux/netlink.h
    private const ushort Original = 1 | Nested;     // CTA_TUPLE_ORIG
    private const ushort Reply = 2 | Nested;        // CTA_TUPLE_REPLY
    private const ushort ProtocolState = 4 | Nested; // CTA_PROTOINFO
    private const ushort Zone = 18;                 // CTA_ZONE
    private const ushort Addresses = 1 | Nested;    // CTA_TUPLE_IP
    private const ushort Ports = 2 | Nested;        // CTA_TUPLE_PROTO
    private const ushort TcpState = 1 | Nested;     // CTA_PROTOINFO_TCP, and in it CTA_PROTOINFO_TCP_STATE

    // enum tcp_conntrack, linux/netfilter/nf_conntrack_tcp.h.
    private const byte SynSent = 1;
    private const byte TimeWait = 7;

    private readonly ReadOnlySpan<byte> _attributes;
    private readonly byte _state;

    /// <param name="body">The message body: struct nfgenmsg and attributes.</param>
    public TrackedConnection(ReadOnlySpan<byte> body)
    {
        Family = body[0];
        _attributes = body[TrackedConnections.HeaderSize..];
        var original = NetlinkMessage.FindAttribute(_attributes, Original);
        var reply = NetlinkMessage.FindAttribute(_attributes, Reply);
        var ports = NetlinkMessage.FindAttribute(original, Ports);
        Protocol = NetlinkMessage.FindAttribute(ports, 1) is [var number, ..] ? number : (byte)0;
        (Client, Destination) = (ReadAddress(original, 1), ReadAddress(original, 2));
        (ClientPort, DestinationPort) = (ReadPort(ports, 2), ReadPort(ports, 3));
        Server = ReadAddress(reply, 1);
        ServerPort = ReadPort(NetlinkMessage.FindAttribute(reply, Ports), 2);
        FollowsDestination = ReadAddress(reply, 2) == Destination && Client != Destination;
        KeepsSource = ReadAddress(reply, 2) == Client;
        SourcePort = ReadPort(NetlinkMessage.FindAttribute(reply, Ports), 3);
        _state = NetlinkMessage.FindAttribute(
            NetlinkMessage.FindAttribute(NetlinkMessage.FindAttribute(_attributes, ProtocolState), TcpState), 1) is [var state, ..]
            ? state
            : (byte)0;
    }

    /// <summary>AF_INET or AF_INET6.</summary>
    public byte Family { get; }

    public byte Protocol { get; }

    public WireAddress Client { get; }

    public int ClientPort { get; }

    /// <summary>The original destination of the client's first packet.</summary>
    public WireAddress Destination { get; }

    public int DestinationPort { get; }

    /// <summary>The source of the replies.</summary>
    public WireAddress Server { get; }

    public int ServerPort { get; }

    /// <summary>The source port that the server sees.</summary>
    public int SourcePort { get; }

    /// <summary>True if the server replies to <see cref="Destination"/>, so that both directions reach that address's owner.</summary>
    public bool FollowsDestination { get; }

    /// <summary>True if the server sees the client's own address.</summary>
    public bool KeepsSource { get; }

    /// <summary>True for an established TCP connection that has not closed.</summary>
    public bool IsOpen => Protocol == Tcp && _state is > SynSent and < TimeWait;

    /// <summary>True if replies come from another endpoint than the original destination (DNAT).</summary>
    public bool IsTranslated => Server != Destination || ServerPort != DestinationPort;

    /// <summary>
    /// True for UDP, or for a TCP connection that has had no reply yet. Such an entry can safely be deleted, because the next packet starts
    /// a new flow.
    /// </summary>
    public bool IsRestartable => Protocol == Udp || _state == SynSent;

    /// <summary>The attributes that identify the entry to the kernel.</summary>
    public byte[] Id
    {
        get
        {
            var original = NetlinkMessage.FindAttribute(_attributes, Original);
            var zone = NetlinkMessage.FindAttribute(_attributes, Zone);
            var id = new byte[16 + original.Length + zone.Length];
            var end = NetlinkMessage.Append(id, 0, Original, original);
            if (!zone.IsEmpty)
                end = NetlinkMessage.Append(id, end, Zone, zone);
            return id[..end];
        }
    }

    private static WireAddress ReadAddress(ReadOnlySpan<byte> tuple, ushort attribute)
    {
        var addresses = NetlinkMessage.FindAttribute(tuple, Addresses);
        // CTA_IP_V4_SRC and CTA_IP_V4_DST have the values 1 and 2. The IPv6 attributes have the values 3 and 4.
        var address = NetlinkMessage.FindAttribute(addresses, attribute) is { IsEmpty: false } v4
            ? v4
            : NetlinkMessage.FindAttribute(addresses, (ushort)(attribute + 2));
        return address.Length is WireAddress.V4Size or WireAddress.V6Size ? WireAddress.Read(address) : default;
    }

    private static int ReadPort(ReadOnlySpan<byte> ports, ushort type) =>
        NetlinkMessage.FindAttribute(ports, type) is { Length: sizeof(ushort) } port ? BinaryPrimitives.ReadUInt16BigEndian(port) : 0;
}
