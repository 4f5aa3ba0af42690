using HaActors.Proxy.Core;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Http2.Translation;

namespace HaActors.Proxy.Http3;

/// <summary>The request of one stream. nghttp3 has verified its framing and its Content-Length. Reused for successive streams.</summary>
internal sealed class RequestInput(EventLoop loop)
{
    private FieldList _headFields;
    private FieldList _trailerFields;
    private ReadOnlyMemory<byte> _head;     // in the loop's text buffer; the request reads it at once
    private SegmentQueue _body = new(loop.Memory);
    private PooledBuffer _trailers;
    private int _trailersLength;
    private bool _hasHead;
    private bool _expectsEnd;
    private bool _isEndRead;

    /// <summary>
    /// True once the request can start. The end of a GET may arrive in a later packet than its head. Without waiting for it, the server
    /// would get an empty chunked body, and the cache would not apply.
    /// </summary>
    public bool IsReady => _hasHead && (!_expectsEnd || IsEnded || Unread > 0);

    public bool IsEnded { get; private set; }

    public bool HasMalformedTrailers { get; private set; }

    public int Unread => _body.Count;

    public bool IsReadable => !_head.IsEmpty || Unread > 0 || (IsEnded && !_isEndRead);

    public ReadOnlySpan<byte> Trailers => _trailers.Span[.._trailersLength];

    public void AddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (_hasHead)
        {
            _trailerFields.Add(loop.Memory, name, value);
            return;
        }

        _headFields.Add(loop.Memory, name, value);
        if (name.SequenceEqual(":method"u8))
            _expectsEnd = RarelyHasBody(value);
        else if (name.SequenceEqual("content-length"u8))
            _expectsEnd = false;
    }

    public void EndHead() => _hasHead = true;

    public void AddData(ReadOnlySpan<byte> data) => _body.Enqueue(data);

    public void End()
    {
        HasMalformedTrailers = !_trailerFields.IsEmpty && !TryTranslateTrailers();
        IsEnded = !HasMalformedTrailers;
    }

    /// <summary>Makes the head readable. Returns false if it is malformed.</summary>
    public bool TryTranslateHead(Http1RequestWriter writer)
    {
        writer.Begin();
        var isComplete = _headFields.TryMoveTo(writer);
        _isEndRead = IsEnded && Unread == 0 && _trailersLength == 0;
        writer.End(hasBody: !_isEndRead);
        _head = loop.Streams.Memory.Text.AsMemory(0, writer.Length);
        // The parser rejects a head that is too long with a status.
        return !writer.IsMalformed && (isComplete || writer.IsTooLong);
    }

    /// <summary>Reads the head or content, never both at once.</summary>
    public int Read(Span<byte> buffer)
    {
        if (_head.Length is > 0 and var length)
        {
            _head.Span.CopyTo(buffer);
            _head = default;
            return length;
        }

        var count = Math.Min(buffer.Length, Unread);
        _body.Dequeue(buffer[..count]);
        _isEndRead = IsEnded && count == 0;
        return count;
    }

    public void Clear()
    {
        _headFields.Clear();
        _trailerFields.Clear();
        _body.Clear();
        _trailers.Return();
        _head = default;
        _trailersLength = 0;
        _hasHead = _expectsEnd = _isEndRead = IsEnded = HasMalformedTrailers = false;
    }

    private static bool RarelyHasBody(ReadOnlySpan<byte> method) =>
        method.SequenceEqual("GET"u8) || method.SequenceEqual("HEAD"u8) || method.SequenceEqual("DELETE"u8)
        || method.SequenceEqual("OPTIONS"u8);

    private bool TryTranslateTrailers()
    {
        var writer = loop.Streams.Trailers;
        writer.Begin();
        if (!_trailerFields.TryMoveTo(writer) || writer.IsMalformed || writer.IsTooLong)
            return false;
        _trailers = loop.Memory.Rent(writer.Length);
        _trailersLength = writer.Length;
        loop.Streams.Memory.Text.AsSpan(0, writer.Length).CopyTo(_trailers.Span);
        return true;
    }
}
