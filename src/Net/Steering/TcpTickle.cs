using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>A segment that makes a client send an ACK. If no node has the connection, that ACK draws a reset.</summary>
internal readonly record struct TcpTickle(WireAddress Client, int ClientPort, WireAddress Vip, int VipPort)
{
    private const int TcpHeaderSize = 20;
    private const byte SynAck = 0x12;
    private const ushort TickleWindow = 1024;

    public static void Send(IEnumerable<TcpTickle> connections)
    {
        foreach (var toVip in connections.GroupBy(connection => connection.Vip.ToIPAddress()))
        {
            using var socket = new Socket(toVip.Key.AddressFamily, SocketType.Raw, ProtocolType.Tcp) { Blocking = false };
            if (!TryTransient(() => socket.Bind(new IPEndPoint(toVip.Key, 0))))
                continue;
            foreach (var connection in toVip)
                TryTransient(() => socket.SendTo(BuildTickle(connection), new IPEndPoint(connection.Client.ToIPAddress(), 0)));
        }
    }

    /// <summary>
    /// A SYN on an open connection draws a challenge ACK (RFC 5961 section 4.2). Stateful firewalls pass a SYN-ACK, whereas they drop the
    /// out-of-window ACK that CTDB sends.
    /// </summary>
    private static byte[] BuildTickle(TcpTickle connection)
    {
        var header = new byte[TcpHeaderSize];
        BinaryPrimitives.WriteUInt16BigEndian(header, (ushort)connection.VipPort);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(2), (ushort)connection.ClientPort);
        header[12] = (TcpHeaderSize / 4) << 4;
        header[13] = SynAck;
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(14), TickleWindow);
        var sum = InternetChecksum.AddPseudoHeader(connection.Vip, connection.Client, (byte)ProtocolType.Tcp, header.Length);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(16), InternetChecksum.Finish(InternetChecksum.Add(header, sum)));
        return header;
    }

    /// <summary>Returns false if the VIP has just moved, the client is unreachable or a queue is full.</summary>
    private static bool TryTransient(Action operation)
    {
        try
        {
            operation();
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.AccessDenied)
        {
            return false;
        }
    }
}
