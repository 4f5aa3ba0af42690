using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using HaActors.Net.Model.Checks;
using HaActors.Net.Wire;

namespace HaActors.Net.Health.Probes;

/// <summary>
/// Sends one ICMP echo request (RFC 792, RFC 4443). Uses a ping socket if net.ipv4.ping_group_range allows it, and otherwise a raw socket,
/// which requires CAP_NET_RAW.
/// </summary>
internal class IcmpProbe(CheckSettings check, ProbeTarget server, TimeProvider time) : TimedProbe(check, time)
{
    private const byte Request4 = 8;
    private const byte Reply4 = 0;
    private const byte Request6 = 128;
    private const byte Reply6 = 129;
    private const int HeaderSize = 8;
    private const int CookieSize = 16;
    private const int MaxReplySize = 256;

    protected override async Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel)
    {
        using var socket = await server.ConnectAsync(Open, cancel).ConfigureAwait(false);
        var is6 = socket.AddressFamily == AddressFamily.InterNetworkV6;
        var request = BuildRequest(is6);
        await socket.SendAsync(request, cancel).ConfigureAwait(false);
        var reply = new byte[MaxReplySize];
        while (true)
        {
            var received = await socket.ReceiveAsync(reply, cancel).ConfigureAwait(false);
            // A raw IPv4 socket includes the IP header, and also receives replies for other processes.
            var skip = !is6 && socket.SocketType == SocketType.Raw && received > 0 ? (reply[0] & 0x0f) * 4 : 0;
            if (IsReplyTo(reply.AsSpan(Math.Min(skip, received), received - Math.Min(skip, received)), request, is6))
                return (ProbeCode.L4OK, "");
        }
    }

    /// <summary>Whether the packet is an echo reply with the request's random cookie.</summary>
    internal static bool IsReplyTo(ReadOnlySpan<byte> reply, ReadOnlySpan<byte> request, bool is6) =>
        reply.Length >= HeaderSize + CookieSize
        && reply[0] == (is6 ? Reply6 : Reply4) && reply[1] == 0
        && reply.Slice(HeaderSize, CookieSize).SequenceEqual(request[HeaderSize..]);

    /// <summary>
    /// Type, code, checksum, identifier and sequence (the kernel sets a ping socket's own identifier), then 16 random bytes.
    /// </summary>
    private static byte[] BuildRequest(bool is6)
    {
        var request = new byte[HeaderSize + CookieSize];
        RandomNumberGenerator.Fill(request.AsSpan(4));
        request[0] = is6 ? Request6 : Request4;
        // The kernel fills in the checksum of ICMPv6, which covers addresses too.
        if (!is6)
            BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(2), InternetChecksum.Finish(InternetChecksum.Add(request)));
        return request;
    }

    private static Socket Open(IPAddress address)
    {
        var protocol = address.AddressFamily == AddressFamily.InterNetworkV6 ? ProtocolType.IcmpV6 : ProtocolType.Icmp;
        try
        {
            return new Socket(address.AddressFamily, SocketType.Dgram, protocol);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AccessDenied)
        {
            return OpenRaw(address.AddressFamily, protocol);
        }
    }

    private static Socket OpenRaw(AddressFamily family, ProtocolType protocol)
    {
        try
        {
            return new Socket(family, SocketType.Raw, protocol);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AccessDenied)
        {
            throw new ProbeFailure(ProbeCode.L4CON, "no permission for ICMP: needs CAP_NET_RAW or net.ipv4.ping_group_range");
        }
    }
}
