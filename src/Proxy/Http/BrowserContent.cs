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
