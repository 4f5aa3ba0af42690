using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering.Flows;

/// <summary>
/// Queries the kernel for this network namespace's TCP connections to a local address (sock_diag(7), linux/inet_diag.h), including those
/// that it forwards to servers.
/// </summary>
internal static class TcpSockets
{
    private const ushort ByFamily = 20;         // SOCK_DIAG_BY_FAMILY, linux/sock_diag.h
    private const ushort AllFamilies = 18;      // TCPDIAG_GETSOCK, linux/inet_diag.h
    private const ushort Destroy = 21;          // SOCK_DESTROY
    private const ushort ByteCode = 1;          // INET_DIAG_REQ_BYTECODE
    private const byte SourceCondition = 7;     // INET_DIAG_BC_S_COND
    private const int RequestSize = 56;         // struct inet_diag_req_v2
    private const int ReplySize = 72;          // struct inet_diag_msg
    private const int IdSize = 48;              // struct inet_diag_sockid
    private const byte Tcp = 6;
    private const byte FinWait2 = 5;            // TCP_FIN_WAIT2, linux/tcp_states.h
    private const byte Established = 1;
    private const byte CloseWait = 8;
    private const byte Listen = 10;

    // The TCP states in which data may still be in transit: ESTABLISHED, SYN_RECV, FIN_WAIT1, FIN_WAIT2, CLOSE_WAIT, LAST_ACK, CLOSING,
    // NEW_SYN_RECV.
    private const uint OpenStates = (1 << 1) | (1 << 3) | (1 << 4) | (1 << 5) | (1 << 8) | (1 << 9) | (1 << 11) | (1 << 12);

    /// <summary>Lists the open connections to an address.</summary>
    /// <exception cref="LinuxException">The kernel does not support the query.</exception>
    public static List<TcpFlow> ListConnectionsTo(IPAddress local)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.SocketDiagnosis);
        var flows = new List<TcpFlow>();
        // The IPv4 connections of a dual-stack wildcard listener are listed under IPv6.
        if (local.AddressFamily == AddressFamily.InterNetwork)
            DumpSockets(socket, NetlinkMessage.Inet, local, body => flows.Add(ParseFlow(body)));
        DumpSockets(socket, NetlinkMessage.Inet6, local, body => flows.Add(ParseFlow(body)));
        ForwardedFlows.AddTo(flows, local);
        var to = WireAddress.From(local);
        DirectFlows.VisitOpen(flow =>
        {
            if (flow.Local == to)
                flows.Add(new TcpFlow(0, flow.Client.ToIPAddress(), flow.ClientPort, local, flow.LocalPort, []) { IsDirect = true });
        });
        return flows;
    }

    /// <summary>Counts the connections to each local address. Every query scans the kernel's whole table, however narrow it is.</summary>
    /// <exception cref="LinuxException">The kernel does not support the query.</exception>
    public static Dictionary<WireAddress, int> CountByLocalAddress()
    {
        var counts = new Dictionary<WireAddress, int>();
        DumpAllSockets(OpenStates, Count);
        ForwardedFlows.CountInto(counts);
        DirectFlows.VisitOpen(flow => counts[flow.Local] = counts.GetValueOrDefault(flow.Local) + 1);
        return counts;

        void Count(ReadOnlySpan<byte> body, int size)
        {
            var local = WireAddress.Read(body.Slice(8, size));
            counts[local] = counts.GetValueOrDefault(local) + 1;
        }
    }

    /// <summary>Passes the remote and the local address and port of each established socket to the visitor.</summary>
    /// <exception cref="LinuxException">The kernel does not support the query.</exception>
    public static void VisitEstablished(Action<WireAddress, int, WireAddress, int> visitor)
    {
        // A client that has closed its side may still wait for the response.
        DumpAllSockets((1u << Established) | (1u << CloseWait), Visit);

        void Visit(ReadOnlySpan<byte> body, int size)
        {
            visitor(
                WireAddress.Read(body.Slice(24, size)),
                BinaryPrimitives.ReadUInt16BigEndian(body[6..]),
                WireAddress.Read(body.Slice(8, size)),
                BinaryPrimitives.ReadUInt16BigEndian(body[4..]));
        }
    }

    /// <summary>Passes the address and port of each listener to the visitor; null for a wildcard. Scans no connections.</summary>
    /// <exception cref="LinuxException">The kernel does not support the query.</exception>
    public static void VisitListeners(Action<WireAddress?, int> visitor) => DumpAllSockets(1u << Listen, (body, size) =>
    {
        var address = body.Slice(8, size);
        var port = BinaryPrimitives.ReadUInt16BigEndian(body[4..]);
        visitor(address.ContainsAnyExcept((byte)0) ? WireAddress.Read(address) : default(WireAddress?), port);
    });

    /// <summary>
    /// Aborts a connection with RST to the client. It is not an error if the connection has already ended or the kernel lacks the
    /// operation.
    /// </summary>
    public static void Abort(TcpFlow flow)
    {
        // A directly routed connection has no state to abort here, and can continue through another node.
        if (flow.IsDirect)
            return;
        if (flow.IsTranslated)
        {
            TrackedConnections.DeleteEntries([(flow.Family, flow.Id)]);
            return;
        }

        using var socket = new NetlinkSocket(protocol: NetlinkSocket.SocketDiagnosis);
        var buffer = new byte[256];
        var end = NetlinkMessage.Begin(buffer, Destroy, NetlinkMessage.Request | NetlinkMessage.Acknowledge, RequestSize);
        WriteRequest(buffer, flow.Family);
        flow.Id.CopyTo(buffer.AsSpan(NetlinkMessage.HeaderSize + 8));
        NetlinkMessage.End(buffer, end);
        _ = socket.Send(buffer.AsSpan(0, end));
    }

    /// <summary>Uses the older request, which scans the kernel's table once for both families.</summary>
    /// <param name="onSocket">Receives each reply and the size of its addresses.</param>
    private static void DumpAllSockets(uint states, Action<ReadOnlySpan<byte>, int> onSocket)
    {
        const int Size = 60, StatesOffset = 4 + IdSize;     // struct inet_diag_req
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.SocketDiagnosis);
        var buffer = new byte[64 * 1024];
        var end = NetlinkMessage.Begin(buffer, AllFamilies, NetlinkMessage.Request | NetlinkMessage.Dump, Size);
        MemoryMarshal.Write(buffer.AsSpan(NetlinkMessage.HeaderSize + StatesOffset), states);
        NetlinkDump.Read(socket, buffer, end, AllFamilies, "TCPDIAG_GETSOCK", body =>
        {
            if (body.Length >= ReplySize && IsOpen(body))
                onSocket(body, body[0] == NetlinkMessage.Inet ? WireAddress.V4Size : WireAddress.V6Size);
        });
    }

    private static void DumpSockets(NetlinkSocket socket, byte family, IPAddress local, Action<ReadOnlySpan<byte>> onSocket)
    {
        var buffer = new byte[64 * 1024];
        var end = NetlinkMessage.Begin(buffer, ByFamily, NetlinkMessage.Request | NetlinkMessage.Dump, RequestSize);
        WriteRequest(buffer, family);
        end = NetlinkMessage.Append(buffer, end, ByteCode, BuildAddressFilter(local));
        NetlinkDump.Read(socket, buffer, end, ByFamily, "SOCK_DIAG_BY_FAMILY", body =>
        {
            if (body.Length >= ReplySize && IsOpen(body))
                onSocket(body);
        });
    }

    private static void WriteRequest(Span<byte> message, byte family)
    {
        message[NetlinkMessage.HeaderSize] = family;
        message[NetlinkMessage.HeaderSize + 1] = Tcp;
        MemoryMarshal.Write(message[(NetlinkMessage.HeaderSize + 4)..], OpenStates);
    }

    /// <summary>
    /// Builds a one-step filter (struct inet_diag_bc_op and inet_diag_hostcond) that accepts sockets with this local address.
    /// </summary>
    private static byte[] BuildAddressFilter(IPAddress local)
    {
        var address = local.GetAddressBytes();
        var program = new byte[4 + 8 + address.Length];
        program[0] = SourceCondition;
        program[1] = (byte)program.Length;                                              // jump on match: to the end, which accepts
        MemoryMarshal.Write(program.AsSpan(2), (ushort)(program.Length + 4));           // jump on mismatch: past the end, which rejects
        program[4] = address.Length == 4 ? NetlinkMessage.Inet : NetlinkMessage.Inet6;
        program[5] = (byte)(address.Length * 8);
        MemoryMarshal.Write(program.AsSpan(8), -1);                                     // any port
        address.CopyTo(program, 12);
        return program;
    }

    /// <summary>An orphaned socket in FIN_WAIT2 does not count, as it only waits for a client that may never respond.</summary>
    private static bool IsOpen(ReadOnlySpan<byte> body) => body[1] != FinWait2 || MemoryMarshal.Read<uint>(body[68..]) != 0;

    private static TcpFlow ParseFlow(ReadOnlySpan<byte> body)
    {
        var id = body.Slice(4, IdSize);
        var size = body[0] == NetlinkMessage.Inet ? 4 : 16;
        var (local, client) = (new IPAddress(id.Slice(4, size)), new IPAddress(id.Slice(20, size)));
        return new TcpFlow(
            body[0],
            client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client,
            BinaryPrimitives.ReadUInt16BigEndian(id[2..]),
            local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local,
            BinaryPrimitives.ReadUInt16BigEndian(id),
            id.ToArray())
        {
            InterfaceIndex = MemoryMarshal.Read<int>(id[36..]),
        };
    }
}

/// <summary>A TCP connection on this host.</summary>
/// <param name="Family">The socket's family, AF_INET or AF_INET6.</param>
/// <param name="Id">struct inet_diag_sockid, or the conntrack ID.</param>
internal sealed record TcpFlow(byte Family, IPAddress Client, int ClientPort, IPAddress Local, int LocalPort, byte[] Id)
{
    /// <summary>The interface to which the socket is bound, or 0.</summary>
    public int InterfaceIndex { get; init; }

    /// <summary>True if the kernel forwards the connection to a server, so it has no socket.</summary>
    public bool IsTranslated { get; init; }

    /// <summary>True for a <see cref="DirectFlow"/>, which has neither a family nor an ID.</summary>
    public bool IsDirect { get; init; }
}
