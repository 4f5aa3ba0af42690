using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Http2.Translation;

namespace HaActors.Proxy.Http2;

/// <summary>The kind of message sent on a stream.</summary>
internal enum OutgoingMessageKind : byte
{
    Request,
    Response,

    /// <summary>A response to HEAD, which has no body regardless of its headers.</summary>
    HeadResponse,
}

/// <summary>
/// Writes the frames of one stream's outgoing message: heads, data, trailers and the end. Used only on the loop's thread.
/// </summary>
internal struct StreamOutput
{
    // The number of bytes by which a head typically grows when it is HPACK-encoded, estimated as two bytes for each of a hundred long
    // fields.
    private const int TypicalGrowth = 256;

    // The worst-case growth, including pseudo-headers and fields added by rules.
    private const int MaxGrowth = 2048;

    private enum WriteState : byte
    {
        Head,
        Data,

        /// <summary>After an upgrade. The stream stays open beyond the end of the message, until it is shut down.</summary>
        Tunnel,
        Done,
    }

    private WriteState _state;
    private OutgoingMessageKind _messageKind;

    /// <summary>True if the frame with the last of the bytes being written ends the message.</summary>
    public bool IsFinalPart { readonly get; set; }

    /// <summary>True once END_STREAM has been written.</summary>
    public readonly bool IsEnded => _state == WriteState.Done;

    /// <summary>True once a complete response has been written.</summary>
    public readonly bool HasResponded => _state == WriteState.Done && _messageKind != OutgoingMessageKind.Request;

    /// <summary>True between the final head and the end of the message.</summary>
    public readonly bool AwaitsEnd => _state == WriteState.Data;

    /// <summary>True if nothing but interim responses has been written.</summary>
    public readonly bool IsHeadPending => _state == WriteState.Head;

    /// <summary>True if the proxy opened the stream and has not sent anything on it yet.</summary>
    public readonly bool IsUnknownToPeer => IsHeadPending && _messageKind == OutgoingMessageKind.Request;

    /// <summary>True if a head could not be converted.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>True for a WebSocket request that the server does not support.</summary>
    public bool IsWebSocketDenied { get; private set; }

    /// <summary>True if the request written is a HEAD request.</summary>
    public bool IsHeadRequest { get; private set; }

    public void Begin(OutgoingMessageKind messageKind) =>
        (_state, _messageKind, IsBroken, IsWebSocketDenied, IsHeadRequest) = (WriteState.Head, messageKind, false, false, false);

    /// <summary>Writes as much as buffer space and window allow.</summary>
    /// <param name="isLast">True if a tunnel ends once all of this text is consumed.</param>
    /// <returns>The bytes consumed.</returns>
    public int Write(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
    {
        var consumed = 0;
        while (consumed < text.Length && !IsBroken)
        {
            var rest = text[consumed..];
            var step = _state switch
            {
                WriteState.Head => WriteHead(stream, rest),
                WriteState.Data => WriteData(stream, rest, IsFinalPart),
                WriteState.Tunnel => WriteData(stream, rest, isLast),
                // Discard body bytes when no body is expected.
                _ => rest.Length,
            };
            if (step == 0)
                break;
            consumed += step;
        }

        return consumed;
    }

    /// <summary>Ends a tunnel. Returns false if the message is incomplete.</summary>
    public bool TryEnd(Http2Stream stream)
    {
        if (_state == WriteState.Tunnel)
            WriteEnd(stream, default);
        return IsEnded;
    }

    /// <summary>The error code for closing the stream before both sides have ended it.</summary>
    /// <param name="abort">True if the outgoing message is incomplete.</param>
    public readonly Http2Error GetResetCode(bool abort) =>
        _messageKind == OutgoingMessageKind.Request ? Http2Error.Cancel
        // RFC 9113 section 8.1: a client that has the whole response need not finish its request.
        : IsEnded ? Http2Error.None
        : abort && !IsHeadPending ? Http2Error.Internal : Http2Error.Cancel;

    private int WriteHead(Http2Stream stream, ReadOnlySpan<byte> text)
    {
        var length = text.IndexOf("\r\n\r\n"u8) + 4;
        if (length < 4)
        {
            IsBroken = true;
            return 0;
        }

        if (!stream.Parent.TryMakeRoom(FrameHeader.Size + length + TypicalGrowth))
            return 0;
        var room = stream.Parent.Output.GetHeaderBlockSpan(length + MaxGrowth);
        var block = new HeaderBlockEncoder(room, stream.Parent.FieldCache, stream.Parent.MustResizeTable);
        var isSecure = stream.Parent.Socket.IsSecure;
        var status = _messageKind == OutgoingMessageKind.Request
            ? block.AddRequest(text[..length], isSecure)
            : block.AddResponse(text[..length]);
        if (block.RequestsWebSocket)
        {
            if (stream.Parent.SupportsWebSockets is not { } isSupported)
                return 0;
            IsWebSocketDenied = !isSupported;
            block = new HeaderBlockEncoder(room, stream.Parent.FieldCache, stream.Parent.MustResizeTable);
            block.AddRequest(text[..length], isSecure, isWebSocket: true);
            stream.WebSocketAccept = WebSocketAcceptKey.Compute(block.WebSocketKey);
        }

        if (block.Overflowed || IsWebSocketDenied)
        {
            IsBroken = true;
            return 0;
        }

        IsHeadRequest = _messageKind == OutgoingMessageKind.Request && text.StartsWith("HEAD "u8);
        var isBodiless = _messageKind == OutgoingMessageKind.HeadResponse || status is 204 or 304;
        var next = status switch
        {
            _ when block.IsUpgrade => WriteState.Tunnel,
            > 0 and < 200 => WriteState.Head,
            _ when isBodiless || (IsFinalPart && length == text.Length) => WriteState.Done,
            _ => WriteState.Data,
        };
        stream.Parent.WriteHeaders(stream, block.Length, isEnd: next == WriteState.Done);
        _state = next;
        return length;
    }

    private int WriteData(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
    {
        var count = stream.Parent.ReserveData(stream, text.Length);
        if (count == 0)
            return 0;
        var isEnd = isLast && count == text.Length;
        var output = stream.Parent.Output;
        var frame = output.GetSpan(FrameHeader.Size + count);
        new FrameHeader(count, FrameType.Data, isEnd ? FrameFlags.EndStream : 0, stream.Id).Write(frame);
        text[..count].CopyTo(frame[FrameHeader.Size..]);
        output.Advance(FrameHeader.Size + count);
        if (isEnd)
            _state = WriteState.Done;
        return count;
    }

    /// <summary>Writes the trailers or END_STREAM. This needs no flow-control window and does not wait for buffer space.</summary>
    public void WriteEnd(Http2Stream stream, ReadOnlySpan<byte> trailers)
    {
        var connection = stream.Parent;
        _state = WriteState.Done;
        if (trailers.IsEmpty)
        {
            connection.Output.AddFrame(FrameType.Data, stream.Id, length: 0, flags: FrameFlags.EndStream);
            return;
        }

        var block = new HeaderBlockEncoder(
            connection.Output.GetHeaderBlockSpan(trailers.Length + MaxGrowth), connection.FieldCache, connection.MustResizeTable);
        block.AddFields(trailers);
        connection.WriteHeaders(stream, block.Length, isEnd: true);
    }
}
