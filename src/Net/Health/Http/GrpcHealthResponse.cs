using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Health.Http;

/// <summary>
/// Assembles the response of a gRPC health service from the frames of its stream: headers, a message, and trailers with the status.
/// </summary>
internal sealed class GrpcHealthResponse : IFieldSink
{
    private const int PriorityLength = 5;
    private const byte StatusKey = 1 << 3;      // field 1, varint (grpc/health/v1/health.proto, HealthCheckResponse)

    /// <summary>
    /// The gRPC status names, indexed by code (google.golang.org/grpc/codes; the guide "Status codes and their use in gRPC").
    /// </summary>
    private static readonly string[] Codes =
    [
        "OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED",
        "RESOURCE_EXHAUSTED",
        "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED",
    ];

    /// <summary>The names of HealthCheckResponse.ServingStatus.</summary>
    private static readonly string[] ServingStatuses = ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"];

    private readonly HpackDecoder _decoder = new(HpackDecoder.DefaultSize);
    private readonly MemoryStream _block = new();
    private readonly MemoryStream _message = new();
    private string _httpStatus = "";
    private string _grpcStatus = "";
    private string _reason = "";
    private bool _isLast;

    /// <summary>True once the server has ended the stream.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Processes the next frame other than SETTINGS and PING.</summary>
    /// <exception cref="ProbeFailure">The server ended the stream without a response, or violated the protocol.</exception>
    public void ProcessFrame(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        switch (frame.Type)
        {
            case FrameType.ResetStream:
                throw ProbeFailure.Malformed($"the stream was reset: {ErrorCodeName(payload)}");
            // A server that shuts down gracefully still responds (RFC 9113 section 6.8). The payload starts with the last stream that it
            // will serve.
            case FrameType.GoAway when BinaryPrimitives.ReadInt32BigEndian(payload) == 0:
                throw ProbeFailure.Malformed($"the connection was closed: {ErrorCodeName(payload[4..])}");
            case FrameType.Data:
                _message.Write(StripPaddingAndPriority(frame, payload));
                IsComplete = frame.Has(FrameFlags.EndStream);
                break;
            case FrameType.Headers or FrameType.Continuation:
                _isLast |= frame.Type == FrameType.Headers && frame.Has(FrameFlags.EndStream);
                _block.Write(frame.Type == FrameType.Headers ? StripPaddingAndPriority(frame, payload) : payload);
                if (!frame.Has(FrameFlags.EndHeaders))
                    break;
                if (_decoder.Decode(_block.GetBuffer().AsSpan(0, (int)_block.Length), this) != HpackResult.Done)
                    throw ProbeFailure.Malformed("invalid HTTP/2 headers");
                _block.SetLength(0);
                IsComplete = _isLast;
                break;
        }
    }

    /// <inheritdoc/>
    public bool TryAddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (name.SequenceEqual(":status"u8))
            _httpStatus = ProbeText.ToPrintable(value);
        else if (name.SequenceEqual("grpc-status"u8))
            _grpcStatus = ProbeText.ToPrintable(value);
        else if (name.SequenceEqual("grpc-message"u8))
            _reason = ProbeText.ToPrintable(Uri.UnescapeDataString(Encoding.Latin1.GetString(value)));
        return true;
    }

    /// <summary>Evaluates the complete response.</summary>
    public (ProbeCode Code, string Detail) Evaluate()
    {
        if (_httpStatus != "200")
            return (ProbeCode.L7STS, $"HTTP/2 status {_httpStatus}");
        if (_grpcStatus.Length == 0)
            return (ProbeCode.L7RSP, "not a gRPC response: it has no grpc-status");
        if (_grpcStatus != "0")
        {
            var code = int.TryParse(_grpcStatus, out var number) && number > 0 && number < Codes.Length
                ? Codes[number]
                : $"grpc-status {_grpcStatus}";
            return (ProbeCode.L7STS, _reason.Length == 0 ? code : $"{code}: {_reason}");
        }

        // A zero compression flag, four length bytes and the message, which is empty for status 0.
        var health = _message.GetBuffer().AsSpan(0, (int)_message.Length) switch
        {
            [0, 0, 0, 0, 0] => 0,
            [0, _, _, _, _, StatusKey, var status, ..] => status,
            _ => -1,
        };
        if (health < 0)
            return (ProbeCode.L7RSP, "not a grpc.health.v1.Health response");
        return (health == 1 ? ProbeCode.L7OK : ProbeCode.L7STS,
            health < ServingStatuses.Length ? ServingStatuses[health] : $"health {health}");
    }

    private static string ErrorCodeName(ReadOnlySpan<byte> code) => $"{(Http2Error)BinaryPrimitives.ReadUInt32BigEndian(code)}";

    /// <summary>Returns a frame's payload without the padding and priority fields (RFC 9113 sections 6.1 and 6.2).</summary>
    private static ReadOnlySpan<byte> StripPaddingAndPriority(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        var start = frame.Type == FrameType.Headers && frame.Has(FrameFlags.Priority) ? PriorityLength : 0;
        var padding = 0;
        if (frame.Has(FrameFlags.Padded) && payload.Length > 0)
        {
            padding = payload[0];
            start++;
        }

        return start + padding <= payload.Length ? payload[start..^padding] : throw ProbeFailure.Malformed(
            "invalid padding in an HTTP/2 frame");
    }
}
