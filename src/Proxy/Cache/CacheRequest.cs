using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Content;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>How much a request reveals about its user, and so how likely its response is personal.</summary>
internal enum Audience : byte
{
    Anonymous,

    /// <summary>By a cookie or a key; see <see cref="Credentials"/>.</summary>
    Identified,

    /// <summary>By Authorization, a login rule, a client certificate or an authenticated server connection.</summary>
    Authenticated,
}

/// <summary>
/// The parts of a request that select a stored response, as the server will receive them. Each loop has one instance for lookups; a
/// request that goes to a server keeps a <see cref="Copy"/>.
/// </summary>
internal sealed class CacheRequest(int capacity)
{
    // Applications derive the URL or the method from these headers without listing them in Vary. If they were not part of the key, one
    // client could change the links of a page for all others.
    private static readonly byte[][] UrlHeaders =
    [
        .. new[]
        {
            "x-forwarded-host", "x-forwarded-proto", "x-forwarded-scheme", "x-forwarded-ssl", "x-forwarded-port", "x-forwarded-prefix",
            "x-forwarded-server", "x-host", "x-original-url", "x-rewrite-url", "x-http-method", "x-http-method-override",
            "x-method-override",
        }.Select(Encoding.ASCII.GetBytes),
    ];

    // The URL, the header lines and the route, one after the other.
    private byte[] _text = new byte[capacity];
    private int _linesStart, _routeStart, _length;
    private HttpPoolSettings _backend = null!;
    private bool _hasUnseenCredentials;     // some are not among the lines, so no Vary covers them

    /// <summary>The host and the target, exactly as the client sent them.</summary>
    public ReadOnlySpan<byte> Url => _text.AsSpan(.._linesStart);

    /// <summary>The header lines after all rules.</summary>
    public ReadOnlySpan<byte> Lines => _text.AsSpan(_linesStart.._routeStart);

    public int Size => _length;

    public Audience Audience { get; private set; }

    public bool IsHead { get; private set; }

    public bool HasRange { get; private set; }

    /// <summary>True for <c>Range: bytes=0-</c>, with which browsers request audio and video.</summary>
    public bool WantsWholeRange { get; private set; }

    /// <summary>True if the request has If-None-Match or If-Modified-Since.</summary>
    public bool IsConditional { get; private set; }

    /// <summary>True if the request has a precondition that only a server may evaluate (RFC 9111 section 4.3.2).</summary>
    public bool NeedsServer { get; private set; }

    public bool ForbidsStoring { get; private set; }

    /// <summary>True if the request asks for a complete response, and allows it to be stored.</summary>
    public bool CanFill => !IsHead && !ForbidsStoring && (!HasRange || WantsWholeRange);

    /// <summary>Returns false if the request is too large.</summary>
    public bool TryLoad(RequestContext request)
    {
        var head = request.Head;
        var bytes = request.Bytes;
        var writer = new HeadWriter(_text);
        head.TryGetValue(bytes, "host"u8, out var host);
        writer.Add(host);
        writer.Add(head.Path(bytes));
        writer.Add(head.Query(bytes));
        _linesStart = writer.Length;
        writer.AddFields(bytes, head);
        if (request.ChangesIfAny is { } changes)
            writer.Add(changes.Headers.All);
        _routeStart = writer.Length;

        IsHead = head.Method == RequestMethod.Head;
        _backend = request.Backend!.Settings.Http;
        HasRange = WantsWholeRange = IsConditional = NeedsServer = ForbidsStoring = false;
        Audience = request.HasLogin || request.Client.IsAuthenticatedFor(request.Backend!) ? Audience.Authenticated : Audience.Anonymous;
        ReadRemovedHeaders(head, bytes);
        _hasUnseenCredentials = Audience != Audience.Anonymous;
        WriteRoute(ref writer, request);
        foreach (var line in new HeaderLines(Lines))
            ReadHeader(line, ref writer);
        writer.Add((byte)'\n');
        _length = writer.Length;
        return !writer.Overflowed;
    }

    /// <summary>Records a login that became known after the lookup.</summary>
    public void OnLogin()
    {
        Audience = Audience.Authenticated;
        _hasUnseenCredentials = true;
    }

    /// <summary>True if a response that varies by these headers reaches only requests with the same credentials.</summary>
    /// <param name="vary">See <see cref="WriteSelector"/>.</param>
    public bool IsCoveredBy(ReadOnlySpan<byte> vary)
    {
        foreach (var line in new HeaderLines(Lines))
        {
            var isCovered = Credentials.Classify(_backend, line) == Audience.Anonymous;
            for (var names = vary; !isCovered && HeadSyntax.TryReadElement(ref names, out var name);)
                isCovered = line.Is(name);
            if (!isCovered)
                return false;
        }

        return !_hasUnseenCredentials;
    }

    public CacheRequest Copy()
    {
        var copy = (CacheRequest)MemberwiseClone();
        copy._text = _text[.._length];
        return copy;
    }

    /// <summary>Writes what distinguishes the stored responses of one URL. Two requests may share a response only if it is equal.</summary>
    /// <param name="vary">The names of the response's Vary header, in lower case.</param>
    public void WriteSelector(scoped ref HeadWriter writer, ReadOnlySpan<byte> vary, bool omitsCookies = false)
    {
        writer.Add(_text.AsSpan(_routeStart.._length));
        while (HeadSyntax.TryReadElement(ref vary, out var name))
        {
            writer.Add(name);
            var separator = ":"u8;
            foreach (var line in new HeaderLines(Lines))
            {
                if (!line.Is(name))
                    continue;
                if (line.Is("cookie"u8))
                {
                    if (!omitsCookies)
                        WriteCookies(ref writer, line.Value);
                    continue;
                }

                writer.Add(separator);
                WriteValue(ref writer, line);
                separator = ", "u8;
            }

            writer.Add((byte)'\n');
        }
    }

    /// <summary>Frontends have different rules, and rules may send one URL to different resources.</summary>
    private static void WriteRoute(scoped ref HeadWriter writer, RequestContext request)
    {
        writer.AddLatin1(request.Frontend.Name);
        writer.Add(request.Client.IsTls ? " https "u8 : " http "u8);
        if (request.ChangesIfAny is { HasTarget: true } changes)
            writer.Add(changes.Target);
        var normalized = request.ChangesIfAny is { HasTarget: true } ? request.Changes.Normalized : request.Head.Normalized;
        writer.Add(normalized.HasDotSegments ? " normalized "u8 : " "u8);
        var at = 0;
        if (request.ChangesIfAny is { SetsHost: true } && request.Changes.Headers.TryGetNext("host"u8, ref at, out var host))
            writer.Add(host);
        writer.Add((byte)'\n');
    }

    /// <summary>Case and white space are known to have no meaning only in these two headers.</summary>
    private static void WriteValue(scoped ref HeadWriter writer, scoped HeaderLine line)
    {
        if (!line.Is("accept-encoding"u8) && !line.Is("accept-language"u8))
        {
            writer.Add(line.Value);
            return;
        }

        foreach (var character in line.Value)
        {
            if (!HeadSyntax.IsWhiteSpace(character))
                writer.Add(char.IsAsciiLetterUpper((char)character) ? (byte)(character | 0x20) : character);
        }
    }

    private static bool IsUrlHeader(HeaderLine line)
    {
        foreach (var name in UrlHeaders)
        {
            if (line.Is(name))
                return true;
        }

        return false;
    }

    private void WriteCookies(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> cookies)
    {
        while (Cookies.TryReadNext(ref cookies, out var pair))
        {
            if (Credentials.IsIgnoredCookie(_backend, pair))
                continue;
            writer.Add((byte)';');
            writer.Add(pair);
        }
    }

    // A rule may have removed a header after using it. Removing the cookies is the usual way to make a page anonymous.
    private void ReadRemovedHeaders(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (field.Dropped && field.NameLength > 0)
                Raise(Credentials.ClassifyName(_backend, bytes.Slice(field.Start, field.NameLength)));
        }
    }

    private void Raise(Audience audience) => Audience = audience > Audience ? audience : Audience;

    private void ReadHeader(scoped HeaderLine line, scoped ref HeadWriter route)
    {
        Raise(Credentials.Classify(_backend, line));
        switch ((char)(line.Text[0] | 0x20))
        {
            case 'c' when line.Is("cache-control"u8):
                var directives = default(CacheDirectives);
                directives.Add(line.Value);
                ForbidsStoring |= directives.NoStore;
                break;
            case 'i':
                IsConditional |= line.Is("if-none-match"u8) || line.Is("if-modified-since"u8);
                NeedsServer |= line.Is("if-match"u8) || line.Is("if-unmodified-since"u8);
                break;
            case 'r' when line.Is("range"u8):
                WantsWholeRange = !HasRange && line.Value.SequenceEqual("bytes=0-"u8);
                HasRange = true;
                break;
            case 'x' when IsUrlHeader(line):
                var start = route.Length;
                route.Add(line.Text);
                // HTTP/2 clients send names in lower case, and should share responses with other clients.
                if (!route.Overflowed)
                    Ascii.ToLowerInPlace(route.WrittenFrom(start)[..line.Name.Length], out _);
                break;
        }
    }
}
