using HaActors.Net.Proxy.Http;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>What is sent in a stream.</summary>
internal enum StreamSpeech : byte
{
    Request,
    Answer,

    /// <summary>To HEAD, which has no body whatever it says.</summary>
    AnswerToHead,
}

/// <summary>
/// Turns what a session writes as HTTP/1 into the frames of one stream: heads, the body without its chunks, trailers. Sizes of chunks, and what stands
/// between them, always come as a whole, as the proxy itself writes them. Used by the loop's thread.
/// </summary>
internal struct StreamOutput
{
    // What a head usually grows by where it becomes fields: two bytes for each of a hundred long ones.
    private const int Growth = 256;

    // What it can grow by at worst, with pseudo-headers and the fields that rules add.
    private const int MaxGrowth = 2048;

    private enum Part : byte
    {
        Head,
        Data,
        ChunkSize,
        ChunkEnd,
        Trailers,
        SourceEnd,
        Over,
    }

    private Part _part;
    private BodyKind _kind;
    private StreamSpeech _speech;
    private long _left;         // of the body or the chunk

    /// <summary>The end of the stream has been written.</summary>
    public readonly bool IsOver => _part == Part.Over;

    /// <summary>As <see cref="Http2Stream.AwaitsSource"/>.</summary>
    public readonly bool AwaitsSource => _part == Part.SourceEnd;

    /// <summary>Nothing has been written but interim answers.</summary>
    public readonly bool IsUnbegun => _part == Part.Head;

    /// <summary>The peer has heard nothing of the stream, which is one of ours.</summary>
    public readonly bool IsUnheard => IsUnbegun && _speech == StreamSpeech.Request;

    /// <summary>The text is not what it has to be.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>It asks for a WebSocket, which the server does not take.</summary>
    public bool IsDenied { get; private set; }

    /// <summary>What has been written is a request by HEAD.</summary>
    public bool AsksHead { get; private set; }

    public void Begin(StreamSpeech speech) => (_part, _speech, IsBroken, IsDenied, AsksHead) = (Part.Head, speech, false, false, false);

    /// <summary>Writes what there is room and window for.</summary>
    /// <param name="isLast">The end follows, if this is all taken.</param>
    /// <returns>Bytes taken.</returns>
    public int Write(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
    {
        var taken = 0;
        while (taken < text.Length && !IsBroken)
        {
            var rest = text[taken..];
            var step = _part switch
            {
                Part.Head => WriteHead(stream, rest, isLast),
                Part.Data => WriteData(stream, rest, isLast),
                Part.ChunkSize => ReadSize(rest),
                Part.ChunkEnd => EndChunk(rest),
                Part.Trailers => WriteTrailers(stream, rest),
                // Nobody asked for a body.
                _ => rest.Length,
            };
            if (step == 0)
                break;
            taken += step;
        }

        return taken;
    }

    /// <summary>The end follows without having been told before; false: it comes too early.</summary>
    public bool End(Http2Stream stream)
    {
        if (_part == Part.Data && _kind == BodyKind.UntilClose)
        {
            stream.Carrier.Output.Add(FrameType.Data, stream.Id, length: 0, flags: FrameFlags.EndStream);
            _part = Part.Over;
        }

        return IsOver;
    }

    /// <summary>The error code for closing the stream before both sides have ended it.</summary>
    /// <param name="abort">What was sent is not all.</param>
    public readonly Http2Error ResetCode(bool abort) =>
        _speech == StreamSpeech.Request ? Http2Error.Cancel
        // RFC 9113 section 8.1: a client that has the whole response need not finish its request.
        : IsOver ? Http2Error.None
        : abort && !IsUnbegun ? Http2Error.Internal : Http2Error.Cancel;

    /// <summary>Writes the trailers or the end of the source stream. Needs no window and does not wait for room.</summary>
    /// <returns>False if the source has not ended yet.</returns>
    public bool TryRelayEnd(Http2Stream stream)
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

        if (!stream.Carrier.HasRoom(FrameHeader.Size + length + Growth))
            return 0;
        var room = stream.Carrier.Output.NextHeaderBlock(length + MaxGrowth);
        var block = new HeadBlock(room, stream.Carrier.Fields, stream.Carrier.MustResizeTable);
        var isSecure = stream.Carrier.Socket.IsSecure;
        var status = _speech == StreamSpeech.Request ? block.AddRequest(text[..length], isSecure) : block.AddAnswer(text[..length]);
        if (block.AsksWebSocket)
        {
            if (stream.Carrier.TakesWebSockets is not { } isTaken)
                return 0;
            IsDenied = !isTaken;
            block = new HeadBlock(room, stream.Carrier.Fields, stream.Carrier.MustResizeTable);
            block.AddRequest(text[..length], isSecure, isWebSocket: true);
            stream.Proof = WebSocketProof.Of(block.WebSocketKey);
        }

        if (block.Overflowed || IsDenied)
        {
            IsBroken = true;
            return 0;
        }

        AsksHead = _speech == StreamSpeech.Request && text.StartsWith("HEAD "u8);
        var next = Part.Head;
        if (status is 0 or 101 or >= 200)
        {
            var isBodiless = _speech == StreamSpeech.AnswerToHead || status is 204 or 304;
            (_kind, _left) = (isBodiless ? BodyKind.None : block.Body, block.ContentLength);
            next = _kind switch
            {
                BodyKind.None => isBodiless || EndsWithBody(stream) ? Part.Over : Part.SourceEnd,
                BodyKind.Chunked => Part.ChunkSize,
                BodyKind.UntilClose when isLast && length == text.Length => Part.Over,
                _ => Part.Data,
            };
        }

        stream.Carrier.WriteHeaders(stream, block.Length, isEnd: next == Part.Over);
        _part = next;
        return length;
    }

    private int WriteData(Http2Stream stream, ReadOnlySpan<byte> text, bool isLast)
    {
        var most = _kind == BodyKind.UntilClose ? text.Length : (int)Math.Min(text.Length, _left);
        var count = stream.Carrier.Grant(stream, most);
        if (count == 0)
            return 0;
        var behind = 0;
        var isEnd = false;
        if (_kind == BodyKind.Length)
        {
            isEnd = count == _left && EndsWithBody(stream);
        }
        else if (_kind == BodyKind.UntilClose)
        {
            isEnd = isLast && count == text.Length;
        }
        else if (count == _left && text[count..].StartsWith("\r\n0\r\n\r\n"u8) && EndsWithBody(stream))
        {
            // The last chunk and no trailers: that is said by a flag.
            (isEnd, behind) = (true, 7);
        }

        var output = stream.Carrier.Output;
        var frame = output.Next(FrameHeader.Size + count);
        new FrameHeader(count, FrameType.Data, isEnd ? FrameFlags.EndStream : 0, stream.Id).Write(frame);
        text[..count].CopyTo(frame[FrameHeader.Size..]);
        output.Add(FrameHeader.Size + count);
        _left -= count;
        if (isEnd)
            _part = Part.Over;
        else if (_kind == BodyKind.Chunked && _left == 0)
            _part = Part.ChunkEnd;
        else if (_kind == BodyKind.Length && _left == 0)
            _part = Part.SourceEnd;
        return count + behind;
    }

    private int ReadSize(ReadOnlySpan<byte> text)
    {
        var end = text.IndexOf("\r\n"u8);
        if (end <= 0 || !System.Buffers.Text.Utf8Parser.TryParse(text[..end], out _left, out var used, 'x') || used != end)
        {
            IsBroken = true;
            return 0;
        }

        _part = _left > 0 ? Part.Data : Part.Trailers;
        return end + 2;
    }

    private int EndChunk(ReadOnlySpan<byte> text)
    {
        IsBroken = !text.StartsWith("\r\n"u8);
        _part = Part.ChunkSize;
        return 2;
    }

    private int WriteTrailers(Http2Stream stream, ReadOnlySpan<byte> text)
    {
        var isBare = text.StartsWith("\r\n"u8);
        var length = isBare ? 2 : text.IndexOf("\r\n\r\n"u8) + 4;
        IsBroken = length < 4 && !isBare;
        if (IsBroken || !stream.Carrier.HasRoom(FrameHeader.Size + length + Growth))
            return 0;
        if (stream.Source is null)
            WriteEnd(stream, text[..(length - 2)]);
        else
            _part = Part.SourceEnd;
        return length;
    }

    private void WriteEnd(Http2Stream stream, ReadOnlySpan<byte> trailers)
    {
        var carrier = stream.Carrier;
        _part = Part.Over;
        if (trailers.IsEmpty)
        {
            carrier.Output.Add(FrameType.Data, stream.Id, length: 0, flags: FrameFlags.EndStream);
            return;
        }

        var block = new HeadBlock(carrier.Output.NextHeaderBlock(trailers.Length + MaxGrowth), carrier.Fields, carrier.MustResizeTable);
        block.AddFields(trailers);
        carrier.WriteHeaders(stream, block.Length, isEnd: true);
    }
}
