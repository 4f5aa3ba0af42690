using System.Buffers.Text;
using HaActors.Net.Proxy.Http;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// A request of HTTP/2 as HTTP/1 writes it, with its whole address in the first line, as HAProxy has it in its log. See <see cref="FieldText"/>.
/// </summary>
internal sealed class RequestText(StreamMemory memory, int longest) : FieldText(memory, longest)
{
    private readonly byte[] _pseudo = new byte[longest];
    private int _used;
    private Range? _method, _scheme, _authority, _path, _protocol;

    public bool IsHead { get; private set; }

    public bool HasMethod => _method is not null;

    private ReadOnlySpan<byte> Authority => Text(_authority);

    /// <summary>Begins a request.</summary>
    public new void Begin()
    {
        base.Begin();
        _used = 0;
        _method = _scheme = _authority = _path = _protocol = null;
    }

    /// <summary>All fields are there.</summary>
    /// <param name="hasBody">The stream goes on behind them.</param>
    public void End(bool hasBody)
    {
        IsMalformed |= !hasBody && ContentLength > 0;
        if (IsMalformed)
            return;
        IsChunked = hasBody && ContentLength < 0 && _protocol is null;
        var method = Text(_method);
        IsHead = method.SequenceEqual("HEAD"u8);
        // Many servers want a length wherever there might be a body (RFC 9110 section 8.6).
        var isBare = !hasBody && ContentLength < 0 && (method.SequenceEqual("POST"u8) || method.SequenceEqual("PUT"u8) || method.SequenceEqual("PATCH"u8));
        End(IsChunked ? "transfer-encoding: chunked\r\n"u8 : isBare ? "content-length: 0\r\n"u8 : default);
    }

    protected override bool TakePseudo(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (name.SequenceEqual(":method"u8))
            return Keep(ref _method, value) && !value.IsEmpty && !value.ContainsAnyExcept(HeadSyntax.Token);
        if (name.SequenceEqual(":path"u8))
            return Keep(ref _path, value) && !value.IsEmpty && !value.ContainsAnyExcept(HeadSyntax.Target) && (value[0] == '/' || value.SequenceEqual("*"u8));
        if (name.SequenceEqual(":scheme"u8))
            return Keep(ref _scheme, value);
        if (name.SequenceEqual(":protocol"u8))
            return Keep(ref _protocol, value);
        return name.SequenceEqual(":authority"u8) && Keep(ref _authority, value) && !value.ContainsAnyExcept(HeadSyntax.Host);
    }

    // RFC 9113 section 8.3.1.
    protected override bool Start()
    {
        var method = Text(_method);
        var path = Text(_path);
        var isWebSocket = _protocol is not null && method.SequenceEqual("CONNECT"u8) && Text(_protocol).SequenceEqual("websocket"u8);
        if (isWebSocket)
            method = "GET"u8;
        else if (_protocol is not null)
            return false;
        if (method.SequenceEqual("CONNECT"u8))
        {
            Line(method, Authority, default, default);
            return _scheme is null && _path is null && !Authority.IsEmpty;
        }

        if (_method is null || _scheme is null || _path is null || (path[0] == '*' && !method.SequenceEqual("OPTIONS"u8)))
            return false;
        if (path[0] == '*' || Authority.IsEmpty)
            Line(method, path, default, default);
        else
            Line(method, Text(_scheme).SequenceEqual("https"u8) ? "https://"u8 : "http://"u8, Authority, path);
        if (path[0] == '*' && !Authority.IsEmpty)
            Line("host:"u8, Authority);
        if (isWebSocket)
            Upgrade();
        return true;
    }

    // RFC 8441 section 5: what HTTP/1 says by fields. The key only shows that the server knows what it agrees to (RFC 6455 section 1.3).
    private void Upgrade()
    {
        Span<byte> nonce = stackalloc byte[16];
        Span<byte> key = stackalloc byte[24];
        Random.Shared.NextBytes(nonce);
        Base64.EncodeToUtf8(nonce, key, out _, out _);
        Add("connection: upgrade\r\nupgrade: websocket\r\n"u8);
        Line("sec-websocket-key:"u8, key);
    }

    protected override bool Wants(FieldName name, ReadOnlySpan<byte> value)
    {
        if (name != FieldName.Host || Authority.IsEmpty)
            return true;
        // Who reads one and who reads the other must see the same host.
        IsMalformed |= !System.Text.Ascii.EqualsIgnoreCase(value, Authority);
        return false;
    }

    private void Line(ReadOnlySpan<byte> method, ReadOnlySpan<byte> target, ReadOnlySpan<byte> more, ReadOnlySpan<byte> rest)
    {
        Add(method);
        Add(" "u8);
        Add(target);
        Add(more);
        Add(rest);
        Add(" HTTP/2.0\r\n"u8);
    }

    private void Line(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        Add(name);
        Add(" "u8);
        Add(value);
        Add("\r\n"u8);
    }

    private ReadOnlySpan<byte> Text(Range? part) => part is { } range ? _pseudo.AsSpan(range) : default;

    private bool Keep(ref Range? part, ReadOnlySpan<byte> value)
    {
        if (part is not null)
            return false;
        // What does not fit here does not fit into the first line either.
        if (!value.TryCopyTo(_pseudo.AsSpan(_used)))
            value = value[..(_pseudo.Length - _used)];
        value.CopyTo(_pseudo.AsSpan(_used));
        part = _used..(_used + value.Length);
        _used += value.Length;
        return true;
    }
}
