using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Waiting;

/// <summary>Gives a redirect and the request with which a browser follows it the same hash. Allocates nothing.</summary>
internal static class RedirectTarget
{
    private const int MaxLength = 4096;

    /// <summary>Hashes a request's target. Returns null if it is too long.</summary>
    /// <param name="query">With its question mark, or empty.</param>
    public static ulong? Hash(ReadOnlySpan<byte> path, ReadOnlySpan<byte> query)
    {
        if (path.Length + query.Length > MaxLength)
            return null;
        // Browsers remove dot segments, and differ in the characters that they escape.
        Span<byte> text = stackalloc byte[MaxLength];
        var length = UriNormalizer.NormalizePath(path, text, out _);
        query.CopyTo(text[length..]);
        length = QueryString.Decode(text[..(length + query.Length)], isForm: false, decodesControls: true);
        return StableHash.Compute(text[..length]);
    }

    /// <summary>Hashes a Location that responds to a request (RFC 3986 section 5.2). Returns null if it leads to another host.</summary>
    public static ulong? Resolve(ReadOnlySpan<byte> location, ReadOnlySpan<byte> host, ReadOnlySpan<byte> path, ReadOnlySpan<byte> query)
    {
        var reference = Before(location, "#"u8);
        if (reference.IsEmpty)
            return Hash(path, query);
        var newPath = Before(reference, "?"u8);
        var newQuery = reference[newPath.Length..];
        if (newPath.IsEmpty)
            return Hash(path, newQuery);
        var scheme = Before(newPath, ":/"u8);
        if (newPath[scheme.Length..].StartsWith("://"u8))
            newPath = newPath[(scheme.Length + 1)..];
        if (newPath.StartsWith("//"u8))
        {
            var authority = Before(newPath[2..], "/"u8);
            newPath = newPath[(2 + authority.Length)..];
            var isSameHost = Ascii.EqualsIgnoreCase(WithoutPort(authority), WithoutPort(host));
            return isSameHost ? Hash(newPath.IsEmpty ? "/"u8 : newPath, newQuery) : null;
        }

        if (newPath[0] == '/')
            return Hash(newPath, newQuery);
        var merged = new HeadWriter(stackalloc byte[MaxLength]);
        merged.Add(path[..(path.LastIndexOf((byte)'/') + 1)]);
        merged.Add(newPath);
        return merged.Overflowed ? null : Hash(merged.Written, newQuery);
    }

    private static ReadOnlySpan<byte> Before(ReadOnlySpan<byte> text, ReadOnlySpan<byte> delimiters)
    {
        var end = text.IndexOfAny(delimiters);
        return end < 0 ? text : text[..end];
    }

    private static ReadOnlySpan<byte> WithoutPort(ReadOnlySpan<byte> host) => Before(host, host.StartsWith("["u8) ? "]"u8 : ":"u8);
}
