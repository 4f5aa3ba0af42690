using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Content;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Cache;

/// <summary>Recognizes the request headers and cookies that may identify a user. Allocates nothing.</summary>
internal static class Credentials
{
    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    public static Audience Classify(HttpPoolSettings backend, scoped HeaderLine line)
    {
        if (!line.Is("cookie"u8))
            return ClassifyName(backend, line.Name);
        for (var cookies = line.Value; Cookies.TryReadNext(ref cookies, out var pair);)
        {
            if (!IsIgnoredCookie(backend, pair))
                return Audience.Identified;
        }

        return Audience.Anonymous;
    }

    /// <summary>Like <see cref="Classify"/>, but ignores cookies.</summary>
    public static Audience ClassifyName(HttpPoolSettings backend, ReadOnlySpan<byte> name)
    {
        if (Ascii.EqualsIgnoreCase(name, "authorization"u8) || Ascii.EqualsIgnoreCase(name, "proxy-authorization"u8))
            return Audience.Authenticated;
        foreach (var word in name.SplitAny("-_."u8))
        {
            if (NamesSecret(name[word]) || (NamesUser(name[word]) && !DescribesBrowser(name)))
                return IsListed(name, backend.Cache?.IgnoredHeaders, ignoresCase: true) ? Audience.Anonymous : Audience.Identified;
        }

        return Audience.Anonymous;
    }

    /// <summary>True if no response depends on the cookie, because it is the proxy's own or is listed.</summary>
    /// <param name="pair">NAME=VALUE.</param>
    public static bool IsIgnoredCookie(HttpPoolSettings backend, ReadOnlySpan<byte> pair)
    {
        var name = pair[..Math.Max(pair.IndexOf((byte)'='), 0)];
        // Some servers also separate cookies at commas or white space, and would find another cookie in the value.
        if (name.IsEmpty || (pair.LastIndexOf((byte)'=') > name.Length && pair.ContainsAny(", \t"u8)))
            return false;
        if (IsSiteCookie(name) || (backend.Cookie is { Prefix: false } own && Ascii.Equals(name, own.Name)))
            return true;
        // A browser keeps its pass for a while after the waiting room has been turned off.
        return name.StartsWith(PassCookie.Prefix) || IsListed(name, backend.Cache?.IgnoredCookies, ignoresCase: false);
    }

    // The ending counts, as in X-ApiKey. The last letter spares most words all comparisons.
    private static bool NamesSecret(ReadOnlySpan<byte> word) => word.Length >= 3 && (char)(word[^1] | 0x20) switch
    {
        'd' => EndsWith(word, "password"u8) || EndsWith(word, "sessionid"u8),
        'e' => EndsWith(word, "signature"u8),
        'h' => EndsWith(word, "auth"u8),
        'l' => EndsWith(word, "credential"u8),
        'n' => EndsWith(word, "token"u8) || EndsWith(word, "session"u8) || EndsWith(word, "authorization"u8)
            || EndsWith(word, "authentication"u8),
        'r' => EndsWith(word, "bearer"u8),
        's' => EndsWith(word, "credentials"u8),
        't' => EndsWith(word, "secret"u8) || EndsWith(word, "jwt"u8),
        'y' => EndsWith(word, "key"u8),
        _ => false,
    };

    // An ending such as that of X-UserId or X-Username is left out.
    private static bool NamesUser(ReadOnlySpan<byte> word)
    {
        if (EndsWith(word, "id"u8))
            word = word[..^2];
        else if (EndsWith(word, "name"u8))
            word = word[..^4];
        return word.Length >= 3 && (char)(word[^1] | 0x20) switch
        {
            'g' => Ascii.EqualsIgnoreCase(word, "org"u8),
            'l' => EndsWith(word, "email"u8) || EndsWith(word, "principal"u8),
            'n' => EndsWith(word, "organization"u8) || EndsWith(word, "organisation"u8),
            'r' => EndsWith(word, "user"u8) || EndsWith(word, "customer"u8),
            's' => EndsWith(word, "groups"u8),
            't' => EndsWith(word, "tenant"u8) || EndsWith(word, "account"u8),
            _ => false,
        };
    }

    // Every browser sends User-Agent and Sec-Fetch-User.
    private static bool DescribesBrowser(ReadOnlySpan<byte> name) =>
        EndsWith(name, "agent"u8) || Ascii.EqualsIgnoreCase(name, "sec-fetch-user"u8);

    private static bool EndsWith(ReadOnlySpan<byte> word, ReadOnlySpan<byte> end) =>
        word.Length >= end.Length && Ascii.EqualsIgnoreCase(word[^end.Length..], end);

    // A site or path with sticky = on sets such a cookie, and the browser sends it to the site's other paths too.
    private static bool IsSiteCookie(ReadOnlySpan<byte> name) =>
        name.Length == 11 && name.StartsWith("ha-"u8) && !name[3..].ContainsAnyExcept(HexDigits);

    private static bool IsListed(ReadOnlySpan<byte> name, ImmutableArray<string>? patterns, bool ignoresCase)
    {
        foreach (var pattern in patterns.GetValueOrDefault().AsSpan())
        {
            var text = pattern[^1] == '*' ? pattern.AsSpan(..^1) : pattern;
            var compared = text.Length < pattern.Length && name.Length > text.Length ? name[..text.Length] : name;
            if (ignoresCase ? Ascii.EqualsIgnoreCase(compared, text) : Ascii.Equals(compared, text))
                return true;
        }

        return false;
    }
}
