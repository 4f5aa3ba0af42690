using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Cache;

/// <summary>The directives of Cache-Control (RFC 9111 section 5.2, RFC 5861) or CDN-Cache-Control. Times are in milliseconds.</summary>
internal struct CacheDirectives
{
    // RFC 9111 section 1.2.2.
    private const long MaxSeconds = 1L << 31;

    public bool NoStore { get; private set; }

    public bool NoCache { get; private set; }

    public bool Private { get; private set; }

    public bool Public { get; private set; }

    public bool MustRevalidate { get; private set; }

    public bool ProxyRevalidate { get; private set; }

    public bool MustUnderstand { get; private set; }

    public long? MaxAge { get; private set; }

    public long? SharedMaxAge { get; private set; }

    public long? StaleWhileRevalidate { get; private set; }

    public long? StaleIfError { get; private set; }

    public bool HasAny { get; private set; }

    /// <summary>True if a directive was malformed, or a number was quoted.</summary>
    public bool IsIrregular { get; private set; }

    /// <summary>Converts delta-seconds to milliseconds. Returns null if the text is not a number.</summary>
    public static long? ParseSeconds(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty || text.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
            return null;
        return 1000 * (HeadSyntax.TryParseDigits(text, out var seconds) ? Math.Min(seconds, MaxSeconds) : MaxSeconds);
    }

    /// <summary>Adds the directives of one header line.</summary>
    public void Add(ReadOnlySpan<byte> list)
    {
        while (!list.IsEmpty)
        {
            var length = LengthOfElement(list);
            if (HeadSyntax.Trim(list[..length]) is { IsEmpty: false } directive)
                AddDirective(directive);
            list = list[Math.Min(length + 1, list.Length)..];
        }
    }

    private static int LengthOfElement(ReadOnlySpan<byte> list)
    {
        var isQuoted = false;
        for (var i = 0; i < list.Length; i++)
        {
            if (list[i] == '"')
                isQuoted = !isQuoted;
            else if (list[i] == '\\' && isQuoted)
                i++;
            else if (list[i] == ',' && !isQuoted)
                return i;
        }

        return list.Length;
    }

    // The field names that may follow private and no-cache are ignored, so these directives apply to the whole response.
    private void AddDirective(ReadOnlySpan<byte> directive)
    {
        var end = directive.IndexOfAnyExcept(HeadSyntax.Token);
        var name = end < 0 ? directive : directive[..end];
        var argument = directive[name.Length..];
        HasAny = true;
        IsIrregular |= !char.IsAsciiLetter((char)directive[0]) || argument is [not (byte)'=', ..];
        NoStore |= Ascii.EqualsIgnoreCase(name, "no-store"u8);
        NoCache |= Ascii.EqualsIgnoreCase(name, "no-cache"u8);
        Private |= Ascii.EqualsIgnoreCase(name, "private"u8);
        Public |= Ascii.EqualsIgnoreCase(name, "public"u8);
        MustRevalidate |= Ascii.EqualsIgnoreCase(name, "must-revalidate"u8);
        ProxyRevalidate |= Ascii.EqualsIgnoreCase(name, "proxy-revalidate"u8);
        MustUnderstand |= Ascii.EqualsIgnoreCase(name, "must-understand"u8);
        if (Ascii.EqualsIgnoreCase(name, "max-age"u8))
            MaxAge = ReadTime(argument, MaxAge);
        else if (Ascii.EqualsIgnoreCase(name, "s-maxage"u8))
            SharedMaxAge = ReadTime(argument, SharedMaxAge);
        else if (Ascii.EqualsIgnoreCase(name, "stale-while-revalidate"u8))
            StaleWhileRevalidate = ReadTime(argument, StaleWhileRevalidate);
        else if (Ascii.EqualsIgnoreCase(name, "stale-if-error"u8))
            StaleIfError = ReadTime(argument, StaleIfError);
    }

    /// <summary>An invalid time counts as 0, and the shortest of several applies.</summary>
    private long ReadTime(ReadOnlySpan<byte> argument, long? earlier)
    {
        var time = argument is [(byte)'=', .. var digits] ? ParseSeconds(digits) : null;
        IsIrregular |= time is null;
        if (argument is [(byte)'=', (byte)'"', .. var quoted, (byte)'"'])
            time = ParseSeconds(quoted);
        return Math.Min(time ?? 0, earlier ?? long.MaxValue);
    }
}
