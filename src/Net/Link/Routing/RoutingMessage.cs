using System.Net;
using System.Text;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Link.Routing;

/// <summary>Writes the rtnetlink requests for routes (linux/rtnetlink.h) and rules (linux/fib_rules.h).</summary>
internal sealed class RoutingMessage(byte[] buffer)
{
    /// <summary>Marks the entries as this program's, with VRRP's protocol number. A deletion matches only entries with this mark.</summary>
    public const byte Origin = 112;

    public const ushort NewRoute = 24, DeleteRoute = 25, GetRoute = 26, NewRule = 32, DeleteRule = 33, GetRule = 34;

    /// <summary>struct rtmsg, and struct fib_rule_hdr.</summary>
    public const int FixedSize = 12;

    // RTA_*. The destination, the priority and the table have the same numbers in a rule.
    public const ushort Destination = 1, Priority = 6, PreferredSource = 7, Multipath = 9, Table = 15;
    private const ushort OutputInterface = 4, Gateway = 5, Metrics = 8;
    private const byte MtuMetric = 2;       // RTAX_MTU
    private const byte OnLink = 4;          // RTNH_F_ONLINK
    private const byte LinkScope = 253;     // RT_SCOPE_LINK

    // FRA_*
    public const ushort Source = 2, InputName = 3, Mark = 10, SuppressPrefixLength = 14, MarkMask = 16, OutputName = 17, Protocol = 21;
    public const byte Invert = 2;           // FIB_RULE_INVERT

    private int _end;

    /// <param name="device">The index of the route's interface; null if it names none.</param>
    /// <returns>The length of the message.</returns>
    public int Write(ushort type, int flags, VipRoute route, uint table, int? device)
    {
        var scope = route switch
        {
            { Scope: "host" } or { Scope: null, Type: "local" } => NetlinkMessage.HostScope,
            { Scope: "link" } or { Scope: null, Type: null, Gateway: null } => LinkScope,
            _ => (byte)0,
        };
        // struct rtmsg: family, destination length, source length, TOS, table, protocol, scope, type, flags.
        Begin(type, flags, [FamilyOf(route), (byte)route.Destination.Length, 0, 0, 0, Origin, scope, TypeOf(route.Type)]);
        SetFlags(route.IsOnLink ? OnLink : 0u);
        Append(Destination, route.Destination.Address);
        Append(Table, table);
        Append(Gateway, route.Gateway);
        Append(OutputInterface, (uint?)device);
        Append(PreferredSource, route.Source);
        Append(Priority, route.Metric);
        if (route.Mtu is { } mtu)
        {
            Span<byte> nested = stackalloc byte[8];
            NetlinkMessage.Append(nested, 0, MtuMetric, BitConverter.GetBytes(mtu));
            _end = NetlinkMessage.Append(buffer, _end, Metrics, nested);
        }

        return _end;
    }

    /// <returns>The length of the message.</returns>
    public int Write(VipRule rule, uint table)
    {
        // struct fib_rule_hdr: family, destination length, source length, TOS, table, two reserved bytes, action, flags.
        Begin(NewRule, 0, [FamilyOf(rule), (byte)(rule.To?.Length ?? 0), (byte)rule.From.Length, 0, 0, 0, 0, TypeOf(rule.Action)]);
        SetFlags(rule.IsInverted ? Invert : 0u);
        Append(Source, rule.From.Length > 0 ? rule.From.Address : null);
        Append(Destination, rule.To is { Length: > 0 } to ? to.Address : null);
        Append(InputName, rule.InputDevice);
        Append(OutputName, rule.OutputDevice);
        Append(Mark, rule.Mark?.Value);
        Append(MarkMask, rule.Mark?.Mask);
        Append(Priority, rule.Priority);
        Append(Table, rule.Action is null ? table : null);
        Append(SuppressPrefixLength, rule.SuppressedPrefixLength);
        return NetlinkMessage.Append(buffer, _end, Protocol, [Origin]);
    }

    /// <summary>Writes a request whose fixed part and attributes are encoded already.</summary>
    public int WriteBody(ushort type, int flags, ReadOnlySpan<byte> body)
    {
        Begin(type, flags, body);
        return NetlinkMessage.HeaderSize + body.Length;
    }

    public int WriteRuleDump(bool isV6)
    {
        _end = NetlinkMessage.Begin(buffer, GetRule, NetlinkMessage.Request | NetlinkMessage.Dump, FixedSize);
        buffer[NetlinkMessage.HeaderSize] = isV6 ? NetlinkMessage.Inet6 : NetlinkMessage.Inet;
        return _end;
    }

    /// <summary>Writes a request for the IPv6 routes of one table.</summary>
    public int WriteV6Dump(uint table)
    {
        _end = NetlinkMessage.Begin(buffer, GetRoute, NetlinkMessage.Request | NetlinkMessage.Dump, FixedSize);
        buffer[NetlinkMessage.HeaderSize] = NetlinkMessage.Inet6;
        Append(Table, table);
        return _end;
    }

    public int WriteLinkQuery(string name)
    {
        _end = NetlinkMessage.Begin(buffer, NetlinkMessage.GetLink, NetlinkMessage.Request, NetlinkMessage.LinkSize);
        Append(NetlinkMessage.LinkName, name);
        return _end;
    }

    private static byte FamilyOf(RoutingEntry entry) => entry.IsV6 ? NetlinkMessage.Inet6 : NetlinkMessage.Inet;

    // RTN_*. The actions of rules (FR_ACT_*) have the same numbers, with the lookup of a table in place of unicast.
    private static byte TypeOf(string? word) => word switch
    {
        "local" => 2,
        "blackhole" => 6,
        "unreachable" => 7,
        "prohibit" => 8,
        "throw" => 9,
        _ => 1,
    };

    private void Begin(ushort type, int flags, ReadOnlySpan<byte> head)
    {
        _end = NetlinkMessage.Begin(buffer, type, (ushort)(NetlinkMessage.Request | NetlinkMessage.Acknowledge | flags), FixedSize);
        head.CopyTo(buffer.AsSpan(NetlinkMessage.HeaderSize));
    }

    private void SetFlags(uint flags) => BitConverter.GetBytes(flags).CopyTo(buffer, NetlinkMessage.HeaderSize + 8);

    private void Append(ushort type, uint? number)
    {
        if (number is { } value)
            _end = NetlinkMessage.Append(buffer, _end, type, BitConverter.GetBytes(value));
    }

    private void Append(ushort type, IPAddress? address)
    {
        if (address is not null)
            _end = NetlinkMessage.Append(buffer, _end, type, address.GetAddressBytes());
    }

    private void Append(ushort type, string? name)
    {
        if (name is not null)
            _end = NetlinkMessage.Append(buffer, _end, type, Encoding.ASCII.GetBytes($"{name}\0"));
    }
}
