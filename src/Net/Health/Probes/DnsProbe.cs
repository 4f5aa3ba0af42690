using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Cryptography;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>Sends one DNS query over UDP or TCP, and evaluates the response code and the answer records.</summary>
internal sealed class DnsProbe(CheckSettings check, DnsProbeSettings dns, ProbeTarget server, TimeProvider time)
    : TimedProbe(check, time)
{
    // Without EDNS a UDP reply is at most this long (RFC 1035 section 4.2.1). A longer datagram is not a reply.
    private const int MaxDatagramSize = 512;

    // The number of unrelated datagrams that a probe skips at most. Each is a spoofing attempt or a late reply to an earlier probe.
    private const int MaxUnrelatedDatagrams = 100;

    protected override async Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel)
    {
        var query = DnsMessage.BuildQuery((ushort)RandomNumberGenerator.GetInt32(1 << 16), dns.Query, dns.Type);
        var reply = await (dns.OverTcp ? QueryTcpAsync(query, progress, cancel) : QueryUdpAsync(query, progress, cancel))
            .ConfigureAwait(false);
        if (reply.IsTruncated && !dns.OverTcp)
            reply = await QueryTcpAsync(query, progress, cancel).ConfigureAwait(false);
        progress.IsLastResort = dns.IsGeneric && (DnsRcode)reply.Rcode == DnsRcode.Refused;
        return progress.IsLastResort ? (ProbeCode.L7STS, "REFUSED; allow this node, or set check.query to a served name") : Evaluate(reply);
    }

    private (ProbeCode Code, string Detail) Evaluate(DnsMessage.Reply reply)
    {
        var rcode = Enum.IsDefined((DnsRcode)reply.Rcode) ? ((DnsRcode)reply.Rcode).ToString().ToUpperInvariant() : $"rcode {reply.Rcode}";
        if (!dns.Rcodes.Contains((DnsRcode)reply.Rcode))
            return (ProbeCode.L7STS, rcode);
        if (dns.Answer.Length > 0 && !reply.Data.Any(data => string.Equals(data, dns.Answer, StringComparison.OrdinalIgnoreCase)))
            return (ProbeCode.L7RSP, $"no {dns.Type} {dns.Answer} in the answer");
        return (ProbeCode.L7OK, $"{rcode}, {reply.Data.Count} {dns.Type}");
    }

    private async Task<DnsMessage.Reply> QueryUdpAsync(byte[] query, ProbeProgress progress, CancellationToken cancel)
    {
        // A connected socket makes the kernel drop datagrams from other hosts and report a closed port.
        using var socket = await server.ConnectAsync(
            address => new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp), cancel).ConfigureAwait(false);
        var datagram = new byte[MaxDatagramSize];
        await socket.SendAsync(query, cancel).ConfigureAwait(false);
        for (var unrelated = 0; unrelated < MaxUnrelatedDatagrams; unrelated++)
        {
            var received = await ReceiveAsync(socket, datagram, progress, cancel).ConfigureAwait(false);
            if (DnsMessage.Read(datagram.AsSpan(0, received), query, dns.Type) is { } reply)
                return reply;
        }

        throw ProbeFailure.Malformed("too many DNS messages that do not match the query");
    }

    private static async Task<int> ReceiveAsync(Socket socket, byte[] datagram, ProbeProgress progress, CancellationToken cancel)
    {
        try
        {
            // UDP has no connection phase, so a timeout counts against the service.
            progress.Layer = ProbeLayer.Service;
            return await socket.ReceiveAsync(datagram, cancel).ConfigureAwait(false);
        }
        catch (SocketException error) when (error.SocketErrorCode != SocketError.OperationAborted)
        {
            // An ICMP error reported that the server is unreachable.
            progress.IsPortClosed = error.SocketErrorCode == SocketError.ConnectionRefused;
            throw new ProbeFailure(ProbeCode.L4CON, error.Message);
        }
    }

    /// <summary>Queries over TCP, where each message has a two-byte length prefix (RFC 1035 section 4.2.2).</summary>
    private async Task<DnsMessage.Reply> QueryTcpAsync(byte[] query, ProbeProgress progress, CancellationToken cancel)
    {
        progress.Layer = ProbeLayer.Connection;
        using var connection = new ProbeConnection(await server.ConnectAsync(cancel).ConfigureAwait(false), progress);
        byte[] framed = [(byte)(query.Length >> 8), (byte)query.Length, .. query];
        await connection.SendAsync(framed, cancel).ConfigureAwait(false);
        var reader = new ReplyReader(connection);
        int length = BinaryPrimitives.ReadUInt16BigEndian(await reader.ReadExactlyAsync(2, cancel).ConfigureAwait(false));
        var message = await reader.ReadExactlyAsync(length, cancel).ConfigureAwait(false);
        return DnsMessage.Read(message, query, dns.Type) ?? throw ProbeFailure.Malformed("not a DNS response to the query");
    }
}
