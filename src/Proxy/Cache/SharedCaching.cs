using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Content;

namespace HaActors.Proxy.Cache;

/// <summary>What caches in front of the node, such as a CDN, may do with a response.</summary>
internal static class SharedCaching
{
    /// <summary>False only if no shared cache may store the response (RFC 9111 section 3).</summary>
    /// <param name="lines">The header lines that the client receives.</param>
    public static bool MayStore(RequestMethod method, int status, ReadOnlySpan<byte> lines)
    {
        var directives = default(CacheDirectives);
        foreach (var line in new HeaderLines(lines))
        {
            // With a list of fields, private applies only to those.
            if (IsForOneCache(line) || (line.Is("cache-control"u8) && HasFieldList(line.Value)))
                return true;
            if (line.Is("cache-control"u8))
                directives.Add(line.Value);
        }

        if (directives.Private || directives is { NoStore: true, MustUnderstand: false })
            return false;
        if (directives.Public || directives.MaxAge > 0 || directives.SharedMaxAge > 0)
            return true;
        // RFC 9110 section 9.3.3.
        if (method is not (RequestMethod.Get or RequestMethod.Head))
            return HeaderLines.TryFind(lines, "content-location"u8, out _);
        var hasLifetime = (directives.MaxAge ?? directives.SharedMaxAge) is not null || HeaderLines.TryFind(lines, "expires"u8, out _);
        return hasLifetime || status is not (302 or 303 or 307);
    }

    // Such a header overrides Cache-Control, as CDN-Cache-Control does (RFC 9213).
    private static bool IsForOneCache(HeaderLine line)
    {
        var suffix = "-cache-control"u8;
        var name = line.Name;
        return line.Is("surrogate-control"u8) || line.Is("x-accel-expires"u8)
            || (name.Length > suffix.Length && Ascii.EqualsIgnoreCase(name[^suffix.Length..], suffix));
    }

    private static bool HasFieldList(ReadOnlySpan<byte> value)
    {
        var directive = "private="u8;
        for (var start = 0; start + directive.Length <= value.Length; start++)
        {
            if (Ascii.EqualsIgnoreCase(value.Slice(start, directive.Length), directive))
                return true;
        }

        return false;
    }
}
