using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Preface;

namespace HaActors.Proxy.Rules;

/// <summary>
/// A condition on a part of a message, a variable or the TLS server name. A path or host is compared in two forms, and either may match.
/// The normalized form keeps other spellings from bypassing a rule. The form that the server receives is needed to match values such as
/// <c>%2F</c> or <c>example.com:8080</c>, because normalization removes the escape and the port.
/// </summary>
internal sealed partial class TextCondition : CompiledCondition
{
    private static readonly string[] DotsInLiteral = ["..", "/./", "%2e"];
    private static readonly string[] DotsInRegex = [@"\.\.", @"/\./", @"\.{2", "[.][.]", "%2e"];

    // By the list of values, which the loops and the routes with the same condition share.
    private static readonly ConditionalWeakTable<object, ConcurrentDictionary<HttpCondition.Text, ValueForms>> SharedForms = [];

    private readonly HttpSubject _subject;
    private readonly byte[] _name;
    private readonly RequestValue? _value;
    private readonly bool _readsRequest;
    private readonly bool _isHost;
    private readonly TextMatcher _asWritten;
    private readonly TextMatcher _normalized;
    private readonly TextMatcher? _upperEscapes;    // set if a path value contains a percent sign
    private readonly byte[] _buffer;
    private readonly bool _hasConverters;
    private readonly bool _hasNonAsciiValue;

    // True for a condition such as "path-sub ..", which is meant to detect path traversal. It must see the original dot segments, although
    // they are removed before the request is forwarded.
    private readonly bool _detectsDotSegments;

    /// <param name="buffer">Scratch space of the size of the largest head.</param>
    /// <param name="networks">Replaces the values of a comparison of addresses.</param>
    public TextCondition(HttpCondition.Text test, byte[] buffer, NetworkSet? networks = null)
    {
        (_subject, _buffer, _hasConverters) = (test.Subject, buffer, test.Converters.Length > 0);
        _name = Encoding.UTF8.GetBytes(_subject switch
        {
            HttpSubject.Host => "host",
            HttpSubject.Cookie or HttpSubject.QueryParameter or HttpSubject.RawCookie or HttpSubject.RawQueryParameter => test.Name,
            _ => test.Name.ToLowerInvariant(),
        });
        if (_subject == HttpSubject.Value)
            (_value, _name) = RequestValue.Parse(test.Name);
        _readsRequest = _value?.Scope == ValueScope.Request
            || _subject is HttpSubject.Path or HttpSubject.Url or HttpSubject.Method or HttpSubject.Host or HttpSubject.Cookie
                or HttpSubject.Query or HttpSubject.QueryParameter or HttpSubject.RawCookie or HttpSubject.RawQueryParameter;
        _isHost = _subject is HttpSubject.Host or HttpSubject.Header or HttpSubject.FullHeader && _name.AsSpan().SequenceEqual("host"u8);
        // The empty list lives for ever, so it cannot own an entry.
        object owner = test.Values.IsEmpty ? test : ImmutableCollectionsMarshal.AsArray(test.Values)!;
        var forms = SharedForms.GetOrCreateValue(owner).GetOrAdd(test, CreateForms);
        _asWritten = new TextMatcher(test, forms.AsWritten, buffer) { Networks = networks };
        _normalized = forms.Normalized is null ? _asWritten : new TextMatcher(test, forms.Normalized, buffer) { Networks = networks };
        _upperEscapes = forms.UpperEscapes is null ? null : new TextMatcher(test, forms.UpperEscapes, buffer);
        _hasNonAsciiValue = !test.Values.All(value => Ascii.IsValid(value));
        _detectsDotSegments = forms.DetectsDotSegments;
        _guard = forms.Guard;
    }

    public override IEnumerable<byte[]>? RequiredHosts =>
        _isHost && _asWritten.NamesOrDomains is { } written && _normalized.NamesOrDomains is { } normalized
            ? written.Concat(normalized)
            : null;

    public override bool Evaluate(in MessageView message) => _subject switch
    {
        _ when _readsRequest && message.Request is null => message.State is not null && MatchesRequestOf(message),
        HttpSubject.Path or HttpSubject.Url => MatchesInRole(message),
        HttpSubject.Method => _asWritten.Matches(message.Request!.MethodText(message.Bytes)),
        HttpSubject.Variable => MatchesVariable(message),
        HttpSubject.ServerName => MatchesServerName(message.Preface.ServerName),
        HttpSubject.TerminatedServerName => MatchesServerName(message.TlsServerName),
        HttpSubject.Alpn => MatchesProtocol(message.Preface.Protocols),
        HttpSubject.User => !message.User.IsEmpty && _asWritten.Matches(message.User),
        HttpSubject.Value when _value!.Login == LoginKinds.Token => MatchesClaim(message.State?.Claims?.Find(_name) ?? default),
        HttpSubject.Value => MatchesRequestValue(message),
        HttpSubject.Cookie => MatchesCookie(message),
        HttpSubject.Query => MatchesQuery(message),
        HttpSubject.QueryParameter => MatchesParameter(message.Query),
        HttpSubject.RawQueryParameter => MatchesRawParameter(message.Query),
        HttpSubject.RawCookie => MatchesRawCookie(message),
        _ => MatchesHeader(message),
    };

    /// <summary>Compares a normalized text without a message.</summary>
    public bool Matches(ReadOnlySpan<byte> text) => _normalized.Matches(text) || (_hasNonAsciiValue && MatchesDecodedLetters(text));

    private ValueForms CreateForms(HttpCondition.Text test)
    {
        var values = _subject is HttpSubject.QueryParameter or HttpSubject.User or HttpSubject.Value
            ? test.Values.Select(Encoding.UTF8.GetBytes)
            : test.Values.SelectMany(Patterns.Encode);
        var isTarget = _subject is HttpSubject.Path or HttpSubject.Url;
        var dots = test.Match == HttpMatch.Regex ? DotsInRegex : DotsInLiteral;
        var forms = new ValueForms(
            new TextValues(test, values),
            isTarget && test.Values.Any(value => dots.Any(each => value.Contains(each, StringComparison.OrdinalIgnoreCase))));
        if (test.Match != HttpMatch.Regex && !_hasConverters && (_isHost || isTarget))
        {
            var normalized = values
                .Select(value => _isHost ? NormalizeHostValue(value, test.Match) : NormalizeTargetValue(value, test.Match))
                .ToArray();
            if (!normalized.Select(value => Encoding.Latin1.GetString(value)).SequenceEqual(test.Values))
                forms = forms with { Normalized = new TextValues(test, normalized) };
        }

        if ((isTarget || _subject == HttpSubject.Query) && test.Values.Any(value => value.Contains('%')))
        {
            var upper = values.Select(value => UriNormalizer.WithEscapeCase(value, new byte[value.Length], true).ToArray());
            forms = forms with { UpperEscapes = test.Match == HttpMatch.Regex ? forms.AsWritten : new TextValues(test, upper) };
        }

        return isTarget ? forms with { Guard = new GuardValues(test, (forms.Normalized ?? forms.AsWritten).Literals) } : forms;
    }

    private bool MatchesServerName(ReadOnlySpan<byte> name) =>
        !name.IsEmpty && (_asWritten.Matches(name) || (name[^1] == '.' && _asWritten.Matches(name.TrimEnd((byte)'.'))));

    // Not inlined, so that requests do not pay for the second view.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool MatchesRequestOf(in MessageView response) => Evaluate(response.OfRequest);

    private bool MatchesRequestValue(in MessageView message)
    {
        var text = new HeadWriter(_buffer);
        return _value!.Write(ref text, message, _name, UriForm.Forwarded) && !text.Overflowed && _asWritten.Matches(text.Written);
    }

    /// <summary>Tests each item of an array, and each word of a list of scopes.</summary>
    private bool MatchesClaim(Claim claim)
    {
        var separators = TokenPolicy.IsScopeClaim(_name) ? " "u8 : default;
        foreach (var item in claim)
        {
            foreach (var range in item.Text.Split(separators))
            {
                if (item.Text[range] is [_, ..] text && _asWritten.Matches(text))
                    return true;
            }
        }

        return false;
    }

    private bool MatchesProtocol(ReadOnlySpan<byte> protocols)
    {
        while (ClientHello.TryReadProtocol(ref protocols, out var protocol))
        {
            if (_asWritten.Matches(protocol))
                return true;
        }

        return false;
    }

    private bool MatchesCookie(in MessageView message)
    {
        for (var position = 0; message.TryGetNextHeader("cookie"u8, ref position, out var cookies);)
        {
            while (Cookies.TryReadNext(ref cookies, out var pair))
            {
                if (Cookies.IsNamed(pair, _name) && _asWritten.Matches(pair[(_name.Length + 1)..]))
                    return true;
            }
        }

        return false;
    }

    private bool MatchesRawCookie(in MessageView message)
    {
        for (var position = 0; message.TryGetNextHeader("cookie"u8, ref position, out var header);)
        {
            for (var at = 0; at <= header.Length;)
            {
                var cookies = HeaderItems.ReadNextItem(header, ref at);
                while (RawPairs.TryFindCookie(ref cookies, _name, out var value))
                {
                    if (_asWritten.Matches(value))
                        return true;
                }
            }
        }

        return false;
    }

    private bool MatchesRawParameter(ReadOnlySpan<byte> query)
    {
        while (RawPairs.TryFindParameter(ref query, _name, out var value))
        {
            if (_asWritten.Matches(value))
                return true;
        }

        return false;
    }

    private bool MatchesQuery(in MessageView message)
    {
        if (message.Query is not [_, .. var query])
            return false;
        return message.Request!.NormalizesPath && query.Contains((byte)'%')
            ? MatchesInAnyEscapeCase(query) || _asWritten.Matches(_buffer.AsSpan(0, UriNormalizer.NormalizeQuery(query, _buffer)))
                || (_hasNonAsciiValue && MatchesDecodedLetters(query))
            : _asWritten.Matches(query);
    }

    private bool MatchesParameter(ReadOnlySpan<byte> query)
    {
        while (QueryString.TryFindNext(ref query, _name, out var value))
        {
            // Before it is decoded, 1%30%30 would count as 1.
            if ((_hasConverters || !_asWritten.ComparesNumbers) && _asWritten.Matches(value))
                return true;
            // Pass the value to the converters as the client sent it. If they received the normalized value, url_dec would decode it a
            // second time.
            if (_hasConverters)
                continue;
            value.CopyTo(_buffer);
            var length = QueryString.Decode(_buffer.AsSpan(0, value.Length), isForm: true, decodesControls: true);
            if (_asWritten.Matches(_buffer.AsSpan(0, length)))
                return true;
        }

        return false;
    }

    // %2e and %2E are the same (RFC 3986 section 2.1). A regular expression cannot be normalized, so the text is tried with upper-case and
    // with lower-case escapes.
    private bool MatchesInAnyEscapeCase(ReadOnlySpan<byte> sent) =>
        _asWritten.Matches(sent)
        || (_upperEscapes is not null
            && (_upperEscapes.Matches(UriNormalizer.WithEscapeCase(sent, _buffer, isUpper: true))
                || _asWritten.Matches(UriNormalizer.WithEscapeCase(sent, _buffer, isUpper: false))));

    // Clients escape letters outside ASCII. Decoding only those bytes lets regular expressions and converters see the letters, and cannot
    // produce a separator or another escape.
    private bool MatchesDecodedLetters(ReadOnlySpan<byte> text)
    {
        var length = 0;
        for (var i = 0; i < text.Length && length < _buffer.Length; i++)
        {
            var code = text[i];
            if (text[i..] is [(byte)'%', >= (byte)'8', _, ..]
                && byte.TryParse(text.Slice(i + 1, 2), NumberStyles.AllowHexSpecifier, null, out var decoded))
            {
                code = decoded;
                i += 2;
            }

            _buffer[length++] = code;
        }

        return _asWritten.Matches(_buffer.AsSpan(0, length));
    }

    private bool MatchesTarget(in MessageView message)
    {
        var target = message.Normalized;
        var isPath = _subject == HttpSubject.Path;
        var sent = isPath ? message.RawPath : message.RawUrl;
        if (_hasNonAsciiValue && message.Request!.NormalizesPath)
        {
            var normalized = isPath ? target.Path : target.Url;
            if (MatchesDecodedLetters(target.Differs ? normalized : sent))
                return true;
        }

        if (!target.Differs)
            return _asWritten.Matches(sent) || (message.Request!.NormalizesPath && _normalized != _asWritten && _normalized.Matches(sent));
        return _normalized.Matches(isPath ? target.Path : target.Url)
            || ((!target.HasDotSegments || _detectsDotSegments) && MatchesInAnyEscapeCase(sent));
    }

    // HostIndex must look up every spelling of the host that this method compares.
    private bool MatchesHeader(in MessageView message)
    {
        var hostOf = _isHost && message.Request is { NormalizesHost: true } ? message.Request : null;
        for (var position = 0; message.TryGetNextHeader(_name, ref position, out var value);)
        {
            // Compare the whole value before its comma-separated items, because a header such as User-Agent contains commas but is one
            // value.
            if (MatchesValue(value, hostOf))
                return true;
            if (_subject != HttpSubject.Header || !value.Contains((byte)','))
                continue;
            for (var at = 0; at <= value.Length;)
            {
                if (MatchesValue(HeaderItems.ReadNextItem(value, ref at), hostOf))
                    return true;
            }
        }

        return false;
    }

    /// <param name="hostOf">The request, if <c>value</c> is that request's host and must be normalized; otherwise null.</param>
    private bool MatchesValue(ReadOnlySpan<byte> value, RequestHead? hostOf)
    {
        if (hostOf is null)
            return _asWritten.Matches(value);
        var host = hostOf.NormalizeHost(value, out var nameLength);
        return _normalized.Matches(host[..nameLength])
            || (nameLength < host.Length && _normalized.Matches(host))
            || (!host.SequenceEqual(value) && _asWritten.Matches(value));
    }

    // Normalizes a configured host value. Prefixes and substrings are only lowercased, so that "www." keeps its trailing dot.
    private static byte[] NormalizeHostValue(byte[] value, HttpMatch match)
    {
        var bytes = Array.ConvertAll(value, code => char.IsAsciiLetterUpper((char)code) ? (byte)(code | 0x20) : code);
        if (match is HttpMatch.Begin or HttpMatch.Contains)
            return bytes;
        var normalized = new byte[bytes.Length];
        var length = UriNormalizer.NormalizeHost(bytes, normalized, out _);
        return length == 0 ? bytes : normalized[..length];
    }

    private static byte[] NormalizeTargetValue(byte[] value, HttpMatch match)
    {
        var escaped = Patterns.PercentEncode(value);
        var query = escaped.AsSpan().IndexOf((byte)'?') is >= 0 and var at ? at : escaped.Length;
        var normalized = new byte[escaped.Length];
        var length = UriNormalizer.DecodePath(escaped.AsSpan(0, query), normalized);
        length += UriNormalizer.NormalizeQuery(escaped.AsSpan(query), normalized.AsSpan(length));
        // Keep the escapes of a substring or suffix value: "path-sub %2F" must find that spelling. Decoded to "/", it would match every
        // path.
        return length < escaped.Length && match is HttpMatch.Contains or HttpMatch.End ? escaped : normalized[..length];
    }

    private sealed record ValueForms(
        TextValues AsWritten, bool DetectsDotSegments, TextValues? Normalized = null, TextValues? UpperEscapes = null,
        GuardValues? Guard = null);
}
