using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Content;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>Replaces a client's conditions with those of the cache, in a request for a server.</summary>
internal static class Preconditions
{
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
}
