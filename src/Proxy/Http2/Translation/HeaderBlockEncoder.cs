using System.Text;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Http2.Translation;

/// <summary>
/// Encodes an HTTP/1 head as an HTTP/2 header block. The proxy wrote the head, so it is known to be valid. Used only on the loop's thread.
/// </summary>
/// <param name="buffer">The output buffer. Fields that do not fit are omitted and set <see cref="Overflowed"/>.</param>
/// <param name="cache">The loop's cache of encoded fields.</param>
/// <param name="resizesTable">True to begin the block by setting the dynamic table size to 0.</param>
internal ref struct HeaderBlockEncoder(Span<byte> buffer, EncodedFieldCache cache, bool resizesTable = false)
{
    // No real server uses longer header names. A field with a longer name is omitted, not truncated.
    private const int MaxNameLength = 256;

    private readonly Span<byte> _buffer = buffer;
    private bool _isRequest;
    private bool _isUpgrade;        // RFC 8441 section 5: HTTP/2 does not use the WebSocket key and accept headers

    public int Length { get; private set; } = resizesTable ? HpackEncoder.WriteEmptyTableSize(buffer) : 0;

    public bool Overflowed { get; private set; }

    /// <summary>True if the head opens a tunnel.</summary>
    public readonly bool IsUpgrade => _isUpgrade;

    /// <summary>True for a WebSocket upgrade request, which HTTP/2 expresses differently.</summary>
    public bool RequestsWebSocket { get; private set; }

    /// <summary>The Sec-WebSocket-Key of a WebSocket request.</summary>
    public ReadOnlySpan<byte> WebSocketKey { get; private set; }

    /// <summary>Encodes a response.</summary>
    /// <param name="text">The complete head, including the empty line.</param>
    /// <returns>The status.</returns>
    public int AddResponse(ReadOnlySpan<byte> text)
    {
        // "HTTP/1.1 200 OK"
        HeadSyntax.TryParseDigits(text[9..12], out var status);
        _isUpgrade = status == 101;
        Add(":status"u8, _isUpgrade ? "200"u8 : text[9..12]);
        AddFields(text[(text.IndexOf((byte)'\n') + 1)..]);
        return (int)status;
    }

    /// <summary>Encodes a request.</summary>
    /// <param name="text">The complete head, including the empty line.</param>
    /// <param name="isWebSocket">True for a WebSocket request to a server that supports them.</param>
    /// <returns>Always 0, as a request has no status.</returns>
    public int AddRequest(ReadOnlySpan<byte> text, bool isSecure, bool isWebSocket = false)
    {
        (_isRequest, _isUpgrade) = (true, isWebSocket);
        var line = text[..text.IndexOf((byte)'\r')];
        var method = line.IndexOf((byte)' ');
        Add(":method"u8, isWebSocket ? "CONNECT"u8 : line[..method]);
        if (isWebSocket)
            Add(":protocol"u8, "websocket"u8);
        Add(":scheme"u8, isSecure ? "https"u8 : "http"u8);
        var fields = text[(line.Length + 2)..];
        if (FindHost(fields) is { IsEmpty: false } host)
            Add(":authority"u8, host);
        Add(":path"u8, line[(method + 1)..line.LastIndexOf((byte)' ')]);
        AddFields(fields);
        RequestsWebSocket &= line.StartsWith("GET "u8);
        // Send "te: trailers": the proxy accepts trailers from every server, and gRPC requires this header.
        if (!isWebSocket)
            Add("te"u8, "trailers"u8);
        return 0;
    }

    /// <summary>Writes field lines up to an empty one.</summary>
    public void AddFields(ReadOnlySpan<byte> lines)
    {
        Span<byte> lower = stackalloc byte[MaxNameLength];
        while (true)
        {
            var end = lines.IndexOf((byte)'\n');
            var line = end > 0 && lines[end - 1] == '\r' ? lines[..(end - 1)] : lines[..Math.Max(end, 0)];
            if (line.IsEmpty)
                return;
            lines = lines[(end + 1)..];
            if (!_isUpgrade && cache.Write(line, _buffer[Length..]) is > 0 and var written)
            {
                Length += written;
                continue;
            }

            var colon = line.IndexOf((byte)':');
            if (colon is <= 0 or > MaxNameLength)
                continue;
            var value = HeadSyntax.Trim(line[(colon + 1)..]);
            var name = FieldNames.Identify(line[..colon]);
            if (!FilterField(name, value))
                continue;
            var start = Length;
            Ascii.ToLower(line[..colon], lower, out _);
            if (_isUpgrade && lower[..colon].SequenceEqual("sec-websocket-key"u8))
                WebSocketKey = value;
            else if (!_isUpgrade || !lower[..colon].SequenceEqual("sec-websocket-accept"u8))
                Add(lower[..colon], value);
            // Cache only unrecognized fields and Date. The other recognized fields are forwarded only in some messages.
            if (!_isUpgrade && name is FieldName.Other or FieldName.Date)
                cache.Store(line, _buffer[start..Length]);
        }
    }

    public void Add(scoped ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (HpackEncoder.TryWrite(name, value, _buffer[Length..], out var written))
            Length += written;
        else
            Overflowed = true;
    }

    private static ReadOnlySpan<byte> FindHost(ReadOnlySpan<byte> lines)
    {
        while (lines.IndexOf((byte)'\r') is > 0 and var end)
        {
            if (lines.Length > 5 && lines[4] == ':' && FieldNames.Identify(lines[..4]) == FieldName.Host)
                return HeadSyntax.Trim(lines[5..end]);
            lines = lines[(end + 2)..];
        }

        return default;
    }

    private bool FilterField(FieldName name, ReadOnlySpan<byte> value)
    {
        switch (name)
        {
            case FieldName.Host when _isRequest:
                return false;
            case FieldName.Upgrade:
                RequestsWebSocket = _isRequest && Ascii.EqualsIgnoreCase(value, "websocket"u8);
                return false;
            case FieldName.Connection or FieldName.KeepAlive or FieldName.ProxyConnection or FieldName.TransferEncoding:
                return false;
            // An upgrade request has no body; the data that follows is tunnel payload.
            case FieldName.ContentLength when _isRequest && _isUpgrade:
                return false;
            default:
                return true;
        }
    }
}
