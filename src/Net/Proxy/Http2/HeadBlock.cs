using System.Text;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Wire.Hpack;

namespace HaActors.Net.Proxy.Http2;

/// <summary>Writes a head of HTTP/1, which is ours and therefore good, as the fields of HTTP/2. Used by the loop's thread.</summary>
/// <param name="room">Where they go. What does not fit is left out and <see cref="Overflowed"/> says so.</param>
/// <param name="memo">Of what the loop wrote before.</param>
/// <param name="resizesTable">The block begins by setting the size of the dynamic table to 0.</param>
internal ref struct HeadBlock(Span<byte> room, FieldMemo memo, bool resizesTable = false)
{
    // Longer names are no server's; they are cut into pieces nowhere, but left out.
    private const int LongestName = 256;

    private readonly Span<byte> _room = room;
    private bool _isRequest;
    private bool _isUpgrade;        // RFC 8441 section 5: HTTP/2 does without the proofs of HTTP/1

    public int Length { get; private set; } = resizesTable ? HpackEncoder.WriteEmptyTableSize(room) : 0;

    public bool Overflowed { get; private set; }

    /// <summary>How the text tells the end of the body that follows.</summary>
    public BodyKind Body { get; private set; } = BodyKind.UntilClose;

    /// <summary>With <see cref="BodyKind.Length"/>.</summary>
    public long ContentLength { get; private set; }

    /// <summary>The request asks for a WebSocket, which HTTP/2 says in another way.</summary>
    public bool AsksWebSocket { get; private set; }

    /// <summary>Of a request for a WebSocket: what the server would have to prove that it has understood.</summary>
    public ReadOnlySpan<byte> WebSocketKey { get; private set; }

    /// <summary>Writes an answer.</summary>
    /// <param name="text">The whole head with its empty line.</param>
    /// <returns>Its status.</returns>
    public int AddAnswer(ReadOnlySpan<byte> text)
    {
        // "HTTP/1.1 200 OK"
        HeadSyntax.TryDigits(text[9..12], out var status);
        _isUpgrade = status == 101;
        Add(":status"u8, _isUpgrade ? "200"u8 : text[9..12]);
        AddFields(text[(text.IndexOf((byte)'\n') + 1)..]);
        return (int)status;
    }

    /// <summary>Writes a request.</summary>
    /// <param name="text">The whole head with its empty line.</param>
    /// <param name="isWebSocket">It asks for a WebSocket, and the server takes them.</param>
    /// <returns>0, which is no status.</returns>
    public int AddRequest(ReadOnlySpan<byte> text, bool isSecure, bool isWebSocket = false)
    {
        Body = isWebSocket ? BodyKind.UntilClose : BodyKind.None;
        (_isRequest, _isUpgrade) = (true, isWebSocket);
        var line = text[..text.IndexOf((byte)'\r')];
        var method = line.IndexOf((byte)' ');
        Add(":method"u8, isWebSocket ? "CONNECT"u8 : line[..method]);
        if (isWebSocket)
            Add(":protocol"u8, "websocket"u8);
        Add(":scheme"u8, isSecure ? "https"u8 : "http"u8);
        var fields = text[(line.Length + 2)..];
        if (Host(fields) is { IsEmpty: false } host)
            Add(":authority"u8, host);
        Add(":path"u8, line[(method + 1)..line.LastIndexOf((byte)' ')]);
        AddFields(fields);
        AsksWebSocket &= line.StartsWith("GET "u8);
        // We take them from every server, and gRPC insists on it.
        if (!isWebSocket)
            Add("te"u8, "trailers"u8);
        return 0;
    }

    /// <summary>Writes field lines up to an empty one.</summary>
    public void AddFields(ReadOnlySpan<byte> lines)
    {
        Span<byte> lower = stackalloc byte[LongestName];
        while (true)
        {
            var end = lines.IndexOf((byte)'\n');
            var line = end > 0 && lines[end - 1] == '\r' ? lines[..(end - 1)] : lines[..Math.Max(end, 0)];
            if (line.IsEmpty)
                return;
            lines = lines[(end + 1)..];
            if (!_isUpgrade && memo.Write(line, _room[Length..]) is > 0 and var written)
            {
                Length += written;
                continue;
            }

            var colon = line.IndexOf((byte)':');
            if (colon is <= 0 or > LongestName)
                continue;
            var value = HeadSyntax.Trim(line[(colon + 1)..]);
            var name = FieldNames.Of(line[..colon]);
            if (!Keeps(name, value))
                continue;
            var start = Length;
            Ascii.ToLower(line[..colon], lower, out _);
            if (_isUpgrade && lower[..colon].SequenceEqual("sec-websocket-key"u8))
                WebSocketKey = value;
            else if (!_isUpgrade || !lower[..colon].SequenceEqual("sec-websocket-accept"u8))
                Add(lower[..colon], value);
            // The others say more than the field, as the length of the body.
            if (!_isUpgrade && name is FieldName.Other or FieldName.Date)
                memo.Keep(line, _room[start..Length]);
        }
    }

    public void Add(scoped ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (HpackEncoder.TryWrite(name, value, _room[Length..], out var written))
            Length += written;
        else
            Overflowed = true;
    }

    private static ReadOnlySpan<byte> Host(ReadOnlySpan<byte> lines)
    {
        while (lines.IndexOf((byte)'\r') is > 0 and var end)
        {
            if (lines.Length > 5 && lines[4] == ':' && FieldNames.Of(lines[..4]) == FieldName.Host)
                return HeadSyntax.Trim(lines[5..end]);
            lines = lines[(end + 2)..];
        }

        return default;
    }

    private bool Keeps(FieldName name, ReadOnlySpan<byte> value)
    {
        switch (name)
        {
            case FieldName.Host when _isRequest:
                return false;
            case FieldName.Upgrade:
                AsksWebSocket = _isRequest && Ascii.EqualsIgnoreCase(value, "websocket"u8);
                return false;
            case FieldName.Connection or FieldName.KeepAlive or FieldName.ProxyConnection:
                return false;
            case FieldName.TransferEncoding:
                Body = BodyKind.Chunked;
                return false;
            // It tells of no body, and what follows is none.
            case FieldName.ContentLength when _isRequest && _isUpgrade:
                return false;
            case FieldName.ContentLength:
                HeadSyntax.TryDigits(value, out var length);
                (Body, ContentLength) = (length > 0 ? BodyKind.Length : BodyKind.None, length);
                return true;
            default:
                return true;
        }
    }
}
