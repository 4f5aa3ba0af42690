using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>Recognizes pages and their parts by their headers.</summary>
internal static class BrowserContent
{
    /// <summary>True for a browser's navigation, which is never a long poll.</summary>
    public static bool RequestsPage(RequestContext request) => IsHtml(Find(request.Head, request.Bytes, "accept"u8));

    /// <summary>True for a GET that accepts nothing but server-sent events, as that of <c>EventSource</c>.</summary>
    public static bool RequestsEvents(RequestContext request)
    {
        var isAccepted = false;
        foreach (ref readonly var field in request.Head.Fields)
        {
            if (!MessageHead.IsNamed(request.Bytes, field, "accept"u8))
                continue;
            var value = request.Head.GetValue(request.Bytes, field);
            var parameters = value.IndexOf((byte)';');
            var type = HeadSyntax.Trim(parameters < 0 ? value : value[..parameters]);
            if (value.Contains((byte)',') || !Ascii.EqualsIgnoreCase(type, "text/event-stream"u8))
                return false;
            isAccepted = true;
        }

        return isAccepted && request.Head.Method == RequestMethod.Get;
    }

    /// <summary>True for a GET whose response a browser shows in its window, so that it follows a refresh.</summary>
    public static bool IsNavigation(RequestContext request)
    {
        var head = request.Head;
        var bytes = request.Bytes;
        var accept = Find(head, bytes, "accept"u8);
        if (head.Method != RequestMethod.Get || head.Body != BodyKind.None || head.RequestsUpgrade || !IsHtml(accept))
            return false;
        return IsForWindow(Find(head, bytes, "sec-fetch-mode"u8), Find(head, bytes, "sec-fetch-dest"u8), accept)
            && !StartsWith(Find(head, bytes, "x-requested-with"u8), "XMLHttpRequest"u8)
            && !head.TryGetValue(bytes, "authorization"u8, out _)
            && !IsOfProgram(accept);
    }

    /// <summary>True if the Referer is the request's own URL, as it is after a refresh.</summary>
    public static bool RefersToItself(RequestContext request)
    {
        var referer = Find(request.Head, request.Bytes, "referer"u8);
        var query = request.Head.Query(request.Bytes);
        if (!request.Head.TryGetValue(request.Bytes, "host"u8, out var host) || !referer.EndsWith(query))
            return false;
        var path = request.Head.Path(request.Bytes);
        referer = referer[..^query.Length];
        return referer.EndsWith(path) && referer[..^path.Length].EndsWith(host);
    }

    public static bool IsPage(ResponseHead head, ReadOnlySpan<byte> bytes) =>
        IsHtml(Find(head, bytes, "content-type"u8)) && !StartsWith(Find(head, bytes, "content-disposition"u8), "attachment"u8);

    public static ResponseUse UseOf(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var use = UseOf(Find(head, bytes, "content-type"u8));
        // That is the destination of fetch() and XMLHttpRequest.
        var isFetched = use != ResponseUse.Other && Find(request.Head, request.Bytes, "sec-fetch-dest"u8).SequenceEqual("empty"u8);
        return isFetched ? ResponseUse.Other : use;
    }

    private static ResponseUse UseOf(ReadOnlySpan<byte> type)
    {
        if (StartsWith(type, "image/"u8))
            return ResponseUse.Image;
        var isScript = StartsWith(type, "text/javascript"u8) || StartsWith(type, "application/javascript"u8)
            || StartsWith(type, "application/x-javascript"u8) || StartsWith(type, "text/css"u8);
        return isScript ? ResponseUse.Script : ResponseUse.Other;
    }

    private static bool IsForWindow(ReadOnlySpan<byte> mode, ReadOnlySpan<byte> destination, ReadOnlySpan<byte> accept)
    {
        // Browsers send the Sec-Fetch headers only with HTTPS.
        if (!destination.SequenceEqual("empty"u8))
            return IsAbsentOr(mode, "navigate"u8) && IsAbsentOr(destination, "document"u8);
        // A service worker forwards a navigation without its destination. Firefox also changes the mode to one that scripts can use, so
        // only the browser's own Accept tells the two apart.
        return mode.SequenceEqual("navigate"u8)
            || (mode.SequenceEqual("same-origin"u8) && accept.StartsWith("text/html,application/xhtml+xml,application/xml;q=0.9,"u8));
    }

    private static bool IsAbsentOr(ReadOnlySpan<byte> value, ReadOnlySpan<byte> expected) => value.IsEmpty || value.SequenceEqual(expected);

    // Some feed readers list HTML first, and so does Java's HttpURLConnection by default.
    private static bool IsOfProgram(ReadOnlySpan<byte> accept) =>
        accept.IndexOf("rss+"u8) >= 0 || accept.IndexOf("atom+"u8) >= 0 || accept.IndexOf("json"u8) >= 0
        || accept.StartsWith("text/html, image/gif, image/jpeg"u8);

    private static bool IsHtml(ReadOnlySpan<byte> type) => StartsWith(type, "text/html"u8) || StartsWith(type, "application/xhtml+xml"u8);

    private static bool StartsWith(ReadOnlySpan<byte> value, ReadOnlySpan<byte> prefix) =>
        value.Length >= prefix.Length && Ascii.EqualsIgnoreCase(value[..prefix.Length], prefix);

    private static ReadOnlySpan<byte> Find(MessageHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, name))
                return bytes.Slice(field.ValueStart, field.ValueLength);
        }

        return default;
    }
}
