using System.Buffers.Binary;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>Encodes a translated connection as ctnetlink attributes (linux/netfilter/nfnetlink_conntrack.h).</summary>
internal static class ConntrackEntry
{
    private const ushort NestedFlag = 0x8000;   // NLA_F_NESTED
    private const ushort Original = 1;          // CTA_TUPLE_ORIG
    private const ushort Reply = 2;             // CTA_TUPLE_REPLY
    private const ushort Status = 3;            // CTA_STATUS
    private const ushort ProtocolInfo = 4;      // CTA_PROTOINFO
    private const ushort SourceNat = 6;         // CTA_NAT_SRC
    private const ushort Timeout = 7;           // CTA_TIMEOUT
    private const ushort DestinationNat = 13;   // CTA_NAT_DST
    private const int Assured = 2 | 4 | 8;      // IPS_SEEN_REPLY, IPS_ASSURED, IPS_CONFIRMED
    private const byte Established = 3;         // TCP_CONNTRACK_ESTABLISHED

    // IP_CT_TCP_FLAG_SACK_PERM and IP_CT_TCP_FLAG_BE_LIBERAL: a replica does not know the sequence numbers.
    private const byte Liberal = 2 | 8;

    public static byte FamilyOf(ClientConnection connection) => connection.Vip.Address.IsV4 ? NetlinkMessage.Inet : NetlinkMessage.Inet6;

    public static byte[] IdOf(ClientConnection connection) => Tuple(Original, connection.Client, connection.Vip);

    /// <summary>The tuples are untranslated. The kernel applies the NAT attributes to the reply tuple.</summary>
    public static byte[] Encode(ClientConnection connection, int timeoutSeconds) =>
    [
        .. IdOf(connection),
        .. Tuple(Reply, connection.Vip, connection.Client),
        .. Nat(DestinationNat, connection.Server),
        .. Nat(SourceNat, connection.Vip with { Port = connection.SourcePort }),
        .. Number(Status, Assured, sizeof(uint)),
        .. Number(Timeout, timeoutSeconds, sizeof(uint)),
        // CTA_PROTOINFO_TCP: the state, and flags with their mask for each direction.
        .. Nested(ProtocolInfo, Nested(1, Attribute(1, Established), Attribute(4, Liberal, Liberal), Attribute(5, Liberal, Liberal))),
    ];

    // CTA_TUPLE_IP with CTA_IP_V4_SRC or CTA_IP_V6_SRC first, then CTA_TUPLE_PROTO.
    private static byte[] Tuple(ushort type, TcpEndpoint from, TcpEndpoint to) => Nested(
        type,
        Nested(1, AddressPair(from.Address.IsV4 ? 1 : 3, from.Address, to.Address)),
        Nested(2, Attribute(1, TrackedConnection.Tcp), PortPair(2, from.Port, to.Port)));

    // A range that starts with CTA_NAT_V4_MINIP or CTA_NAT_V6_MINIP, then CTA_NAT_PROTO.
    private static byte[] Nat(ushort type, TcpEndpoint to) =>
        Nested(type, AddressPair(to.Address.IsV4 ? 1 : 4, to.Address, to.Address), Nested(3, PortPair(1, to.Port, to.Port)));

    private static byte[] AddressPair(int firstType, WireAddress first, WireAddress second) =>
        [.. Address(firstType, first), .. Address(firstType + 1, second)];

    private static byte[] PortPair(int firstType, int first, int second) =>
        [.. Number(firstType, first, sizeof(ushort)), .. Number(firstType + 1, second, sizeof(ushort))];

    private static byte[] Address(int type, WireAddress address) => Attribute(type, address.ToIPAddress().GetAddressBytes());

    private static byte[] Number(int type, int value, int size)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return Attribute(type, bytes[^size..]);
    }

    private static byte[] Nested(int type, params byte[][] parts) => Attribute(type | NestedFlag, [.. parts.SelectMany(part => part)]);

    private static byte[] Attribute(int type, params ReadOnlySpan<byte> value)
    {
        Span<byte> buffer = stackalloc byte[256];
        return buffer[..NetlinkMessage.Append(buffer, 0, (ushort)type, value)].ToArray();
    }
}
