using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>Evaluates a client's conditions and range on a stored response, and writes the cache's own conditions.</summary>
internal static class Preconditions
{
    /// <summary>True if the client already has the response (RFC 9111 section 4.3.2).</summary>
    public static bool IsNotModified(CacheRequest request, StoredResponse stored)
    {
        if (!request.IsConditional || stored.Policy.Status != 200)
            return false;
        if (HeaderLines.TryFind(request.Lines, "if-none-match"u8, out var tags))
            return tags.SequenceEqual("*"u8) || (HeaderLines.TryFind(stored.Lines, "etag"u8, out var tag) && ContainsWeakly(tags, tag));
        HeaderLines.TryFind(request.Lines, "if-modified-since"u8, out var since);
        if (!HeaderLines.TryFind(stored.Lines, "last-modified"u8, out var modified))
            HeaderLines.TryFind(stored.Lines, "date"u8, out modified);
        return HttpDate.Parse(modified) <= HttpDate.Parse(since);
    }

    /// <summary>Returns null to send the whole body, also for several ranges. A range without bytes cannot be satisfied.</summary>
    public static (int Start, int End)? SelectRange(CacheRequest request, StoredResponse stored)
    {
        var length = stored.Body.Length;
        if (!request.HasRange || request.IsHead || stored.Policy.Status != 200 || length == 0 || !IsRangeCurrent(request, stored))
            return null;
        HeaderLines.TryFind(request.Lines, "range"u8, out var range);
        var dash = range.IndexOf((byte)'-');
        if (dash < 6 || !Ascii.EqualsIgnoreCase(range[..6], "bytes="u8))
            return null;
        var hasFirst = HeadSyntax.TryParseDigits(range[6..dash], out var first);
        var hasLast = HeadSyntax.TryParseDigits(range[(dash + 1)..], out var last);
        if (dash == 6 && hasLast)
            return ((int)Math.Max(0, length - last), length);
        if (hasFirst && dash == range.Length - 1)
            return ((int)Math.Min(first, length), length);
        return hasFirst && hasLast && first <= last ? ((int)Math.Min(first, length), (int)Math.Min(last + 1, length)) : null;
    }

    /// <summary>Removes the client's conditions, so that the server sends a response that can be stored.</summary>
    public static void Remove(RequestContext request)
    {
        var view = request.View();
        request.Changes.Delete("if-none-match"u8, view);
        request.Changes.Delete("if-modified-since"u8, view);
    }

    /// <summary>Replaces the client's conditions with the validators of a stored response. Returns false if it has none.</summary>
    public static bool TryAddValidators(RequestContext request, StoredResponse stored)
    {
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        if (HeaderLines.TryFind(stored.Lines, "etag"u8, out var tag))
            writer.AddField("If-None-Match"u8, tag);
        // A date is too coarse to tell variants apart, and some servers prefer it to the tag.
        else if (HeaderLines.TryFind(stored.Lines, "last-modified"u8, out var modified))
            writer.AddField("If-Modified-Since"u8, modified);
        if (writer.Length == 0)
            return false;
        Remove(request);
        return request.Changes.Headers.TryAppend(writer.Written);
    }

    // RFC 9110 section 13.1.5: only a strong tag or the exact date matches.
    private static bool IsRangeCurrent(CacheRequest request, StoredResponse stored) =>
        !HeaderLines.TryFind(request.Lines, "if-range"u8, out var wanted)
        || (HeaderLines.TryFind(stored.Lines, wanted is [(byte)'"', ..] ? "etag"u8 : "last-modified"u8, out var validator)
            && validator.SequenceEqual(wanted));

    private static bool ContainsWeakly(ReadOnlySpan<byte> tags, ReadOnlySpan<byte> tag)
    {
        while (HeadSyntax.TryReadElement(ref tags, out var candidate))
        {
            if (WithoutWeakness(candidate).SequenceEqual(WithoutWeakness(tag)))
                return true;
        }

        return false;
    }

    private static ReadOnlySpan<byte> WithoutWeakness(ReadOnlySpan<byte> tag) => tag.StartsWith("W/"u8) ? tag[2..] : tag;
}
