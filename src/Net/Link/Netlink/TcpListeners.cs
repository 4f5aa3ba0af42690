using System.Buffers.Binary;
using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link.Netlink;

/// <summary>Lists listening sockets (linux/inet_diag.h). Unlike /proc/net/tcp, the query does not scan the open connections.</summary>
internal static class TcpListeners
{
    private const ushort GetSockets = 18;       // TCPDIAG_GETSOCK
    private const int RequestSize = 60;         // struct inet_diag_req
    private const int StatesOffset = 52;
    private const int ReplySize = 72;           // struct inet_diag_msg
    private const int InodeOffset = 68;
    private const uint Listening = 1 << 10;     // TCP_LISTEN

    /// <summary>Returns the addresses on which programs of this network namespace listen on a port.</summary>
    /// <exception cref="LinuxException">The kernel does not support the query.</exception>
    public static List<IPAddress> ListAddresses(int port) =>
        [.. List().Where(each => each.Endpoint.Port == port).Select(each => each.Endpoint.Address)];

    /// <summary>Returns all listeners of this network namespace.</summary>
    /// <exception cref="LinuxException">The kernel does not support the query.</exception>
    public static List<ListeningSocket> List()
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.SocketDiagnosis);
        var buffer = new byte[32 * 1024];
        var listeners = new List<ListeningSocket>();
        var end = NetlinkMessage.Begin(buffer, GetSockets, NetlinkMessage.Request | NetlinkMessage.Dump, RequestSize);
        MemoryMarshal.Write(buffer.AsSpan(NetlinkMessage.HeaderSize + StatesOffset), Listening);
        NetlinkDump.Read(socket, buffer, end, GetSockets, "TCPDIAG_GETSOCK", body =>
        {
            if (body.Length < ReplySize)
                return;
            var address = new IPAddress(body.Slice(8, body[0] == NetlinkMessage.Inet ? WireAddress.V4Size : WireAddress.V6Size));
            var endpoint = new IPEndPoint(address, BinaryPrimitives.ReadUInt16BigEndian(body[4..]));
            listeners.Add(new ListeningSocket(endpoint, MemoryMarshal.Read<uint>(body[InodeOffset..])));
        });
        return listeners;
    }
}

/// <summary>A listening TCP socket of any process.</summary>
internal sealed record ListeningSocket(IPEndPoint Endpoint, uint Inode)
{
    /// <summary>The target of its links in /proc/PID/fd.</summary>
    public string LinkTarget => $"socket:[{Inode}]";
}
