using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>The methods that the proxy distinguishes, because their responses differ or they may be retried (RFC 9110 section 9).</summary>
internal enum RequestMethod : byte
{
    Other,
    Get,
    Head,
    Options,
    Trace,
    Put,
    Delete,
    Post,
}

/// <summary>The head of a request, RFC 9112 section 3. See <see cref="MessageHead"/>.</summary>
/// <param name="hostBuffer">For <see cref="NormalizeHost"/>; as large as the largest head. The heads of a thread may share it.</param>
internal sealed class RequestHead(byte[]? hostBuffer = null) : MessageHead(isResponse: false)
{
    private readonly byte[] _normalizedHost = hostBuffer ?? new byte[16 * 1024];
    private int _methodStart;
    private int _methodLength;
    private int _targetStart;
    private int _targetLength;
    private int _authorityStart;
    private int _authorityLength;
    private int _defaultPortLength;
    private int _pathStart;
    private int _pathLength;
    private int _queryLength;
    private bool _isStream;

    public RequestMethod Method { get; private set; }

    /// <summary>The frontend's <c>HttpSettings.NormalizesPath</c>.</summary>
    public bool NormalizesPath { get; set; }

    /// <summary>The frontend's <c>HttpSettings.NormalizesHost</c>.</summary>
    public bool NormalizesHost { get; set; }

    /// <summary>True if the target may have bytes outside ASCII. The caller must then escape them.</summary>
    public bool AcceptsNonAscii { get; set; }

    /// <summary>Empty until a rule reads the path.</summary>
    public NormalizedTarget Normalized { get; } = new();

    /// <summary>True if the target is an absolute URI, whose host overrides the Host header (RFC 9112 section 3.2.2).</summary>
    public bool IsAbsolute => _authorityLength > 0;

    /// <summary>True if repeating the request has no further effect (RFC 9110 section 9.2.2).</summary>
    public bool IsIdempotent => Method is not (RequestMethod.Post or RequestMethod.Other);

    public ReadOnlySpan<byte> MethodText(ReadOnlySpan<byte> bytes) => bytes.Slice(_methodStart, _methodLength);

    /// <summary>The request line without CRLF.</summary>
    public ReadOnlySpan<byte> RequestLine(ReadOnlySpan<byte> bytes) => bytes[_methodStart..(FieldsStart - 2)];

    public ReadOnlySpan<byte> Target(ReadOnlySpan<byte> bytes) => bytes.Slice(_targetStart, _targetLength);

    /// <summary>
    /// The host of an absolute target. Rules that compare the host as it is get it without the scheme's default port, as in HAProxy
    /// (RFC 3986 section 6.2.3).
    /// </summary>
    public ReadOnlySpan<byte> Authority(ReadOnlySpan<byte> bytes) =>
        bytes.Slice(_authorityStart, NormalizesHost ? _authorityLength : _authorityLength - _defaultPortLength);

    /// <summary>
    /// The path without the query. For an absolute target without a path it is <c>/</c>, or <c>*</c> for OPTIONS (RFC 9112 section 3.2.4).
    /// </summary>
    public ReadOnlySpan<byte> Path(ReadOnlySpan<byte> bytes) =>
        _pathLength > 0 ? bytes.Slice(_pathStart, _pathLength) : Method == RequestMethod.Options && _queryLength == 0 ? "*"u8 : "/"u8;

    /// <summary>The query, including its question mark; empty if there is none.</summary>
    public ReadOnlySpan<byte> Query(ReadOnlySpan<byte> bytes) => bytes.Slice(_pathStart + _pathLength, _queryLength);

    /// <summary>The path with its query.</summary>
    public ReadOnlySpan<byte> Url(ReadOnlySpan<byte> bytes) =>
        _pathLength > 0 ? bytes.Slice(_pathStart, _pathLength + _queryLength) : Path(bytes);

    /// <summary>See <see cref="UriNormalizer.NormalizeHost"/>. The result is valid until the next call.</summary>
    public ReadOnlySpan<byte> NormalizeHost(scoped ReadOnlySpan<byte> host, out int nameLength) =>
        _normalizedHost.AsSpan(0, UriNormalizer.NormalizeHost(host, _normalizedHost, out nameLength));

    /// <summary>
    /// Gets the first value of a header, given its lowercase name, as the server will see it. For an absolute target, Host comes from the
    /// target. All header-based decisions must use this method, or a client could present one host to the proxy and another to the server.
    /// </summary>
    /// <param name="isLast">True to get the last value instead.</param>
    public bool TryGetValue(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value, bool isLast = false)
    {
        value = default;
        if (IsAbsolute && name.SequenceEqual("host"u8))
        {
            value = Authority(bytes);
            return true;
        }

        var isFound = false;
        foreach (ref readonly var field in Fields)
        {
            if (!IsNamed(bytes, field, name))
                continue;
            value = GetValue(bytes, field);
            isFound = true;
            if (!isLast)
                break;
        }

        return isFound;
    }

    /// <summary>Parses the head at the start of the buffer. Leading empty lines are skipped (RFC 9112 section 2.2).</summary>
    /// <param name="isStream">
    /// True if the head was converted from HTTP/2 or HTTP/3. It then has that version, and its host in the target.
    /// </param>
    public HeadError Parse(Span<byte> bytes, bool isStream = false)
    {
        _isStream = isStream;
        Normalized.Reset();
        var start = 0;
        while (bytes[start..].StartsWith("\r\n"u8))
            start += 2;
        var length = bytes[start..].IndexOf((byte)'\n');
        if (length < 0)
            return ValidatePartialLine(bytes[start..]);
        if (length == 0 || bytes[start + length - 1] != '\r')
            return HeadError.BareLineFeed;
        var error = ParseRequestLine(bytes, start, start + length - 1);
        if (error == HeadError.None)
            error = ParseFields(bytes, start + length + 1);
        if (error == HeadError.None)
            error = ReadFraming(bytes);
        return error == HeadError.None ? ReadRequestFields(bytes) : error;
    }

    /// <summary>Restores the fields that have been dropped since a successful <see cref="Parse"/> of the same text.</summary>
    public void ParseAgain(Span<byte> bytes) => Parse(bytes, _isStream);

    /// <summary>Parses a changed copy of another head's text, with the options of that head.</summary>
    public HeadError ParseLike(RequestHead other, Span<byte> bytes)
    {
        AcceptsNonAscii = other.AcceptsNonAscii;
        return Parse(bytes, other._isStream);
    }

    /// <summary>Writes the head's text with another path.</summary>
    public void WriteWithPath(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> bytes, scoped ReadOnlySpan<byte> path)
    {
        writer.Add(bytes[.._pathStart]);
        writer.Add(path);
        writer.Add(bytes[(_pathStart + _pathLength)..]);
    }

    protected override HeadError ReadTransferEncoding(ReadOnlySpan<byte> value)
    {
        if (Ascii.EqualsIgnoreCase(value, "chunked"u8))
            return HeadError.None;
        // "gzip, chunked" is valid, but the proxy does not support it. A value that does not end in "chunked" leaves the end of the body
        // ambiguous.
        var comma = value.LastIndexOf((byte)',');
        return comma > 0 && Ascii.EqualsIgnoreCase(HeadSyntax.Trim(value[(comma + 1)..]), "chunked"u8)
            && !HeadSyntax.Trim(value[..comma]).ContainsAnyExcept(HeadSyntax.Token)
            && !Ascii.EqualsIgnoreCase(HeadSyntax.Trim(value[..comma]), "chunked"u8)
            ? HeadError.UnknownTransferCoding
            : HeadError.BadTransferEncoding;
    }

    private HeadError ParseRequestLine(ReadOnlySpan<byte> bytes, int start, int end)
    {
        var line = bytes[start..end];
        var method = line.IndexOfAnyExcept(HeadSyntax.Token);
        if (method <= 0 || line[method] != ' ')
            return HeadError.BadStartLine;
        var rest = line[(method + 1)..];
        var target = rest.IndexOfAnyExcept(AcceptsNonAscii ? HeadSyntax.LenientTarget : HeadSyntax.Target);
        if (target < 0)
            return HeadError.BadStartLine;
        if (rest[target] != ' ')
            return HeadError.BadTarget;
        if (target == 0)
            return HeadError.BadStartLine;
        var version = rest[(target + 1)..];
        if (version.SequenceEqual(_isStream ? "HTTP/2.0"u8 : "HTTP/1.1"u8) || (_isStream && version.SequenceEqual("HTTP/3.0"u8)))
            IsHttp10 = false;
        else if (version.SequenceEqual("HTTP/1.0"u8))
            IsHttp10 = true;
        else
            return ClassifyVersionError(version);

        _methodStart = start;
        _methodLength = method;
        Method = ParseMethod(line[..method]);
        _targetStart = start + method + 1;
        _targetLength = target;
        return line[..method].SequenceEqual("CONNECT"u8) ? HeadError.UnknownMethod : ParseTarget(bytes);
    }

    private static HeadError ClassifyVersionError(ReadOnlySpan<byte> version) =>
        version.Length == 8
        && version.StartsWith("HTTP/"u8)
        && version[6] == '.'
        && char.IsAsciiDigit((char)version[5])
        && char.IsAsciiDigit((char)version[7])
            ? HeadError.UnknownVersion
            : HeadError.BadStartLine;

    private HeadError ParseTarget(ReadOnlySpan<byte> bytes)
    {
        var target = Target(bytes);
        _authorityStart = _authorityLength = _defaultPortLength = 0;
        _pathStart = _targetStart;
        if (target[0] == '*')
        {
            _pathLength = 1;
            _queryLength = 0;
            return target.Length == 1 && Method == RequestMethod.Options ? HeadError.None : HeadError.BadTarget;
        }

        if (target[0] != '/')
        {
            var scheme = SchemeLength(target);
            if (scheme == 0)
                return HeadError.BadTarget;
            var authority = target[scheme..].IndexOfAny((byte)'/', (byte)'?');
            if (authority < 0)
                authority = target.Length - scheme;
            _authorityStart = _targetStart + scheme;
            _authorityLength = authority;
            if (authority == 0 || !IsHost(Authority(bytes)))
                return HeadError.BadTarget;
            _defaultPortLength = MeasureDefaultPort(target[..(scheme + authority)]);
            _pathStart = _authorityStart + authority;
            target = target[(scheme + authority)..];
        }

        var query = target.IndexOf((byte)'?');
        _pathLength = query < 0 ? target.Length : query;
        _queryLength = target.Length - _pathLength;
        return HeadError.None;
    }

    /// <summary>The length of a supported scheme with its <c>://</c>, or 0. Some WebSocket clients send ws and wss.</summary>
    private static int SchemeLength(ReadOnlySpan<byte> target) =>
        StartsWith(target, "http://"u8) || StartsWith(target, "https://"u8)
        || StartsWith(target, "ws://"u8) || StartsWith(target, "wss://"u8)
            ? target.IndexOf((byte)':') + "://".Length
            : 0;

    /// <param name="origin">A scheme and an authority.</param>
    private static int MeasureDefaultPort(ReadOnlySpan<byte> origin)
    {
        if (origin[^1] == ':')
            return 1;
        var port = StartsWith(origin, "https"u8) ? ":443"u8 : ":80"u8;
        return StartsWith(origin, "http"u8) && origin.EndsWith(port) ? port.Length : 0;
    }

    private HeadError ReadRequestFields(ReadOnlySpan<byte> bytes)
    {
        Body = HasTransferEncoding ? BodyKind.Chunked : HasContentLength && ContentLength > 0 ? BodyKind.Length : BodyKind.None;
        var hosts = 0;
        foreach (ref readonly var field in Fields)
        {
            if (field.Name != FieldName.Host)
                continue;
            hosts++;
            if (field.ValueLength > 0 && !IsHost(GetValue(bytes, field)))
                return HeadError.BadHost;
        }

        if (hosts != 1 && (hosts > 1 || !(IsHttp10 || (_isStream && IsAbsolute))))
            return HeadError.BadHost;
        return HeadError.None;
    }

    /// <summary>True for a host with an optional port. User information is rejected, as RFC 9110 section 4.2.4 recommends.</summary>
    private static bool IsHost(ReadOnlySpan<byte> text)
    {
        if (text.ContainsAnyExcept(HeadSyntax.Host))
            return false;
        ReadOnlySpan<byte> port;
        if (text[0] == '[')
        {
            var close = text.IndexOf((byte)']');
            if (close < 3 || text[(close + 1)..].ContainsAny((byte)'[', (byte)']'))
                return false;
            port = text[(close + 1)..];
        }
        else
        {
            if (text.ContainsAny((byte)'[', (byte)']'))
                return false;
            var colon = text.IndexOf((byte)':');
            if (colon == 0)
                return false;
            port = colon < 0 ? default : text[colon..];
        }

        return port.IsEmpty || (port[0] == ':' && port.Length <= 6 && !port[1..].ContainsAnyExceptInRange((byte)'0', (byte)'9'));
    }

    private HeadError ValidatePartialLine(ReadOnlySpan<byte> line)
    {
        if (line.IsEmpty || line.SequenceEqual("\r"u8))
            return HeadError.Incomplete;
        var method = line.IndexOfAnyExcept(HeadSyntax.Token);
        if (method < 0)
            return HeadError.Incomplete;
        if (method == 0 || line[method] != ' ')
            return HeadError.BadStartLine;
        var rest = line[(method + 1)..];
        var target = rest.IndexOfAnyExcept(AcceptsNonAscii ? HeadSyntax.LenientTarget : HeadSyntax.Target);
        if (target < 0)
            return HeadError.Incomplete;
        return rest[target] == ' ' ? HeadError.Incomplete : HeadError.BadTarget;
    }

    private static bool StartsWith(ReadOnlySpan<byte> text, ReadOnlySpan<byte> prefix) =>
        text.Length > prefix.Length && Ascii.EqualsIgnoreCase(text[..prefix.Length], prefix);

    // Methods are case-sensitive (RFC 9110 section 9.1).
    private static RequestMethod ParseMethod(ReadOnlySpan<byte> text) => text.Length switch
    {
        3 => text.SequenceEqual("GET"u8) ? RequestMethod.Get : text.SequenceEqual("PUT"u8) ? RequestMethod.Put : RequestMethod.Other,
        4 => text.SequenceEqual("HEAD"u8) ? RequestMethod.Head : text.SequenceEqual("POST"u8) ? RequestMethod.Post : RequestMethod.Other,
        5 => text.SequenceEqual("TRACE"u8) ? RequestMethod.Trace : RequestMethod.Other,
        6 => text.SequenceEqual("DELETE"u8) ? RequestMethod.Delete : RequestMethod.Other,
        7 => text.SequenceEqual("OPTIONS"u8) ? RequestMethod.Options : RequestMethod.Other,
        _ => RequestMethod.Other,
    };
}
