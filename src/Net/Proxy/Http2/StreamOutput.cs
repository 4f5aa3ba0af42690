using HaActors.Net.Proxy.Http2.Translation;
using HaActors.Net.Wire.Http1;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>The kind of message sent on a stream.</summary>
internal enum OutgoingMessageKind : byte
{
    Request,
    Response,

    /// <summary>A response to HEAD, which has no body regardless of its headers.</summary>
    HeadResponse,
}

/// <summary>
/// Converts the HTTP/1 text that a session writes into the frames of one stream: heads, the dechunked body and trailers. It relies on chunk
/// sizes and delimiters never being split across writes, which holds because the proxy itself generates them. Used only on the loop's
/// thread.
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
        ChunkSize,
        ChunkEnd,
        Trailers,
        SourceEnd,
        Done,
    }

    private WriteState _state;
    private BodyKind _kind;
    private OutgoingMessageKind _messageKind;
    private long _remaining;         // bytes left in the body or the current chunk

    /// <summary>True once END_STREAM has been written.</summary>
    public readonly bool IsEnded => _state == WriteState.Done;

    /// <summary>See <see cref="Http2Stream.AwaitsSource"/>.</summary>
    public readonly bool AwaitsSource => _state == WriteState.SourceEnd;

    /// <summary>True if nothing but interim responses has been written.</summary>
    public readonly bool IsHeadPending => _state == WriteState.Head;

    /// <summary>True if the proxy opened the stream and has not sent anything on it yet.</summary>
    public readonly bool IsUnknownToPeer => IsHeadPending && _messageKind == OutgoingMessageKind.Request;

    /// <summary>True if the HTTP/1 text could not be converted.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>True for a WebSocket request that the server does not support.</summary>
    public bool IsWebSocketDenied { get; private set; }

    /// <summary>True if the request written is a HEAD request.</summary>
    public bool IsHeadRequest { get; private set; }

    public void Begin(OutgoingMessageKind messageKind) =>
        (_state, _messageKind, IsBroken, IsWebSocketDenied, IsHeadRequest) = (WriteState.Head, messageKind, false, false, false);

    /// <summary>Writes as much as buffer space and window allow.</summary>
    /// <param name="isLast">True if the stream ends once all of this text is consumed.</param>
    /// <returns>The bytes consumed.</returns>
    public int Write(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
    {
        var consumed = 0;
        while (consumed < text.Length && !IsBroken)
        {
            var rest = text[consumed..];
            var step = _state switch
            {
                WriteState.Head => WriteHead(stream, rest, isLast),
                WriteState.Data => WriteData(stream, rest, isLast),
                WriteState.ChunkSize => ReadChunkSize(rest),
                WriteState.ChunkEnd => EndChunk(rest),
                WriteState.Trailers => WriteTrailers(stream, rest),
                // Discard body bytes when no body is expected.
                _ => rest.Length,
            };
            if (step == 0)
                break;
            consumed += step;
        }

        return consumed;
    }

    /// <summary>Ends a close-delimited body. Returns false if the message is incomplete.</summary>
    public bool TryEnd(Http2Stream stream)
    {
        if (_state == WriteState.Data && _kind == BodyKind.UntilClose)
        {
            stream.Parent.WriteFrame(FrameType.Data, stream.Id, length: 0, flags: FrameFlags.EndStream);
            _state = WriteState.Done;
        }

        return IsEnded;
    }

    /// <summary>The error code for closing the stream before both sides have ended it.</summary>
    /// <param name="abort">True if the outgoing message is incomplete.</param>
    public readonly Http2Error GetResetCode(bool abort) =>
        _messageKind == OutgoingMessageKind.Request ? Http2Error.Cancel
        // RFC 9113 section 8.1: a client that has the whole response need not finish its request.
        : IsEnded ? Http2Error.None
        : abort && !IsHeadPending ? Http2Error.Internal : Http2Error.Cancel;

    /// <summary>
    /// Forwards the source stream's trailers or its END_STREAM. This needs no flow-control window and does not wait for buffer space.
    /// </summary>
    /// <returns>False if the source has not ended yet.</returns>
    public bool TryForwardEnd(Http2Stream stream)
    {
        if (stream.Source is not { HasEnded: true } source)
            return false;
        WriteEnd(stream, source.Trailers);
        return true;
    }

    /// <summary>Whether the frame with the last byte of the body can end the stream, because no trailers will follow.</summary>
    private static bool EndsWithBody(Http2Stream stream) => stream.Source is null or { HasEnded: true, Trailers.IsEmpty: true };

    private int WriteHead(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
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
        var next = WriteState.Head;
        if (status is 0 or 101 or >= 200)
        {
            var isBodiless = _messageKind == OutgoingMessageKind.HeadResponse || status is 204 or 304;
            (_kind, _remaining) = (isBodiless ? BodyKind.None : block.Body, block.ContentLength);
            next = _kind switch
            {
                BodyKind.None => isBodiless || EndsWithBody(stream) ? WriteState.Done : WriteState.SourceEnd,
                BodyKind.Chunked => WriteState.ChunkSize,
                BodyKind.UntilClose when isLast && length == text.Length => WriteState.Done,
                _ => WriteState.Data,
            };
        }

        stream.Parent.WriteHeaders(stream, block.Length, isEnd: next == WriteState.Done);
        _state = next;
        return length;
    }

    private int WriteData(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
    {
        var max = _kind == BodyKind.UntilClose ? text.Length : (int)Math.Min(text.Length, _remaining);
        var count = stream.Parent.ReserveData(stream, max);
        if (count == 0)
            return 0;
        var terminatorLength = 0;
        var isEnd = false;
        if (_kind == BodyKind.Length)
        {
            isEnd = count == _remaining && EndsWithBody(stream);
        }
        else if (_kind == BodyKind.UntilClose)
        {
            isEnd = isLast && count == text.Length;
        }
        else if (count == _remaining && text[count..].StartsWith("\r\n0\r\n\r\n"u8) && EndsWithBody(stream))
        {
            // Only the terminating zero-length chunk follows, without trailers. Skip it and set END_STREAM on this frame instead.
            (isEnd, terminatorLength) = (true, 7);
        }

        var output = stream.Parent.Output;
        var frame = output.GetSpan(FrameHeader.Size + count);
        new FrameHeader(count, FrameType.Data, isEnd ? FrameFlags.EndStream : 0, stream.Id).Write(frame);
        text[..count].CopyTo(frame[FrameHeader.Size..]);
        output.Advance(FrameHeader.Size + count);
        _remaining -= count;
        if (isEnd)
            _state = WriteState.Done;
        else if (_kind == BodyKind.Chunked && _remaining == 0)
            _state = WriteState.ChunkEnd;
        else if (_kind == BodyKind.Length && _remaining == 0)
            _state = WriteState.SourceEnd;
        return count + terminatorLength;
    }

    private int ReadChunkSize(ReadOnlySpan<byte> text)
    {
        var end = text.IndexOf("\r\n"u8);
        if (end <= 0 || !System.Buffers.Text.Utf8Parser.TryParse(text[..end], out _remaining, out var used, 'x') || used != end)
        {
            IsBroken = true;
            return 0;
        }

        _state = _remaining > 0 ? WriteState.Data : WriteState.Trailers;
        return end + 2;
    }

    private int EndChunk(ReadOnlySpan<byte> text)
    {
        IsBroken = !text.StartsWith("\r\n"u8);
        _state = WriteState.ChunkSize;
        return 2;
    }

    private int WriteTrailers(Http2Stream stream, ReadOnlySpan<byte> text)
    {
        var isBare = text.StartsWith("\r\n"u8);
        var length = isBare ? 2 : text.IndexOf("\r\n\r\n"u8) + 4;
        IsBroken = length < 4 && !isBare;
        if (IsBroken || !stream.Parent.TryMakeRoom(FrameHeader.Size + length + TypicalGrowth))
            return 0;
        if (stream.Source is null)
            WriteEnd(stream, text[..(length - 2)]);
        else
            _state = WriteState.SourceEnd;
        return length;
    }

    private void WriteEnd(Http2Stream stream, ReadOnlySpan<byte> trailers)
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
