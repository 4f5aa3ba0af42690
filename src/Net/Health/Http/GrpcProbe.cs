using System.Net.Security;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Health.Http;

/// <summary>Checks a server with the gRPC health checking protocol, on a single HTTP/2 stream (RFC 9113).</summary>
internal sealed class GrpcProbe(CheckSettings check, GrpcProbeSettings grpc, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private const int OnlyStream = 1;
    private const int MaxFieldOverhead = 16;             // bytes in addition to the name and value
    private const byte ServiceKey = 1 << 3 | 2;     // field 1, string (grpc/health/v1/health.proto, HealthCheckRequest)

    private readonly TlsClient? _tls =
        grpc.Tls is null ? null : new TlsClient(grpc.Tls, check, server, time, SslApplicationProtocol.Http2);

    private readonly byte[] _request =
    [
        .. FrameHeader.Preface,
        .. BuildFrame(FrameType.Settings, FrameFlags.None, 0, [0, (byte)Http2Setting.EnablePush, 0, 0, 0, 0]),
        .. BuildFrame(FrameType.Headers, FrameFlags.EndHeaders, OnlyStream,
        [
            .. EncodeField(":method", "POST"),
            .. EncodeField(":scheme", grpc.Tls is null ? "http" : "https"),
            .. EncodeField(":path", "/grpc.health.v1.Health/Check"),
            .. EncodeField(":authority", grpc.Tls?.Sni ?? server.FormatAuthority(grpc.Tls is null ? 80 : 443)),
            .. EncodeField("content-type", "application/grpc"),
            .. EncodeField("te", "trailers"),
            .. EncodeField("user-agent", "haactors"),
        ]),
        .. BuildFrame(FrameType.Data, FrameFlags.EndStream, OnlyStream, BuildRequestMessage(grpc.Service)),
    ];

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        await connection.SendAsync(_request, cancel).ConfigureAwait(false);
        var (reader, response) = (new ReplyReader(connection), new GrpcHealthResponse());
        for (var isFirst = true; !response.IsComplete; isFirst = false)
        {
            var head = await reader.ReadExactlyAsync(FrameHeader.Size, cancel).ConfigureAwait(false);
            var frame = FrameHeader.Read(head);
            if (frame.Validate() != Http2Error.None || isFirst && frame.Type != FrameType.Settings)
                throw ProbeFailure.Malformed($"not HTTP/2: {ProbeText.ToPrintable(head)}");
            var payload = await reader.ReadExactlyAsync(frame.Length, cancel).ConfigureAwait(false);
            if (frame.Type is not (FrameType.Settings or FrameType.Ping))
            {
                response.ProcessFrame(frame, payload);
            }
            else if (!frame.Has(FrameFlags.Ack))
            {
                await connection.SendAsync(BuildFrame(frame.Type, FrameFlags.Ack, 0, frame.Type == FrameType.Ping ? payload : []), cancel)
                    .ConfigureAwait(false);
            }
        }

        return response.Evaluate();
    }

    private static byte[] BuildFrame(FrameType type, FrameFlags flags, int stream, byte[] payload)
    {
        var head = new byte[FrameHeader.Size];
        new FrameHeader(payload.Length, type, flags, stream).Write(head);
        return [.. head, .. payload];
    }

    private static byte[] EncodeField(string name, string value)
    {
        var field = new byte[name.Length + value.Length + MaxFieldOverhead];
        HpackEncoder.TryWrite(Encoding.ASCII.GetBytes(name), Encoding.ASCII.GetBytes(value), field, out var written);
        return field[..written];
    }

    /// <summary>
    /// Builds an uncompressed message: four length bytes, then the protobuf-encoded service name, which is omitted if empty.
    /// </summary>
    private static byte[] BuildRequestMessage(string service)
    {
        var message = new MemoryStream();
        using (var writer = new BinaryWriter(message))
        {
            writer.Write(ServiceKey);
            writer.Write(service);      // prefixed with its length as a varint, as protobuf requires
        }

        var bytes = service.Length == 0 ? [] : message.ToArray();
        return [0, 0, 0, (byte)(bytes.Length >> 8), (byte)bytes.Length, .. bytes];
    }
}
