using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>Replaces the body of a server's error response by a page from <c>server-error-pages</c>. Allocates nothing.</summary>
internal static class ServerErrorPages
{
    private static readonly string[] BodyHeaders =
    [
        "content-length", "content-type", "content-encoding", "content-language", "content-location", "content-disposition",
        "transfer-encoding", "trailer", "etag", "last-modified", "content-md5", "digest", "content-digest", "repr-digest",
        "content-security-policy", "content-security-policy-report-only",
    ];

    /// <summary>Makes the page the request's response, which passes the stages like a server's. Returns false if none applies.</summary>
    public static bool TryRespond(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (request.BackendRules is not { } rules || Find(rules.ServerErrorPages.AsSpan(), head.Status) is not { Content: [_, ..] content })
            return false;
        if (!rules.ReplacesErrorsForAll)
        {
            // A cache in front must not give the server's own body to a browser either.
            request.ResponseHeaders.TryAppend("Vary: Accept\r\n"u8);
            if (!BrowserContent.RequestsPage(request))
                return false;
        }

        var writer = new HeadWriter(request.Memory.HeadBuffer[..request.Memory.BufferSize]);
        writer.Add("HTTP/1.1"u8);
        writer.Add(head.StatusLine(bytes)[8..]);
        writer.Add("\r\n"u8);
        foreach (ref readonly var field in head.Fields)
        {
            var name = bytes.Slice(field.Start, field.NameLength);
            if (!field.Dropped && !DescribesBody(name))
                writer.AddField(name, head.GetValue(bytes, field));
        }

        writer.Add("Content-Type: text/html; charset=utf-8\r\nContent-Length: "u8);
        writer.Add(content.Length);
        writer.Add("\r\n\r\n"u8);
        // The status line and the empty line are no fields.
        if (writer.Overflowed || writer.Written.Count((byte)'\n') > MessageHead.MaxFields + 2)
            return false;
        request.ContentSource?.Release();
        request.ContentSource = null;
        request.Respond(writer.Written, content.AsMemory(), kind: LocalResponseKind.AsServer);
        return true;
    }

    private static ServerErrorPage? Find(ReadOnlySpan<ServerErrorPage> pages, int status)
    {
        foreach (var page in pages)
        {
            if (status >= page.First && status <= page.Last)
                return page;
        }

        return null;
    }

    private static bool DescribesBody(ReadOnlySpan<byte> name)
    {
        foreach (var header in BodyHeaders)
        {
            if (Ascii.EqualsIgnoreCase(name, header))
                return true;
        }

        return false;
    }
}
