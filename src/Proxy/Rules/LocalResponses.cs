using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Responses that the proxy generates itself.</summary>
internal static class LocalResponses
{
    /// <summary>Returns the fixed part of an action's response, without the content of a file. Empty if the action has none.</summary>
    public static byte[] Serialize(HttpAction action) => action switch
    {
        HttpAction.Return { Template: not null } reply =>
            Encoding.Latin1.GetBytes($"HTTP/1.1 {reply.Status} {ReasonPhrases.Get(reply.Status)}\r\n"),
        HttpAction.Return reply => Serialize(reply, fileLength: 0),
        HttpAction.ReturnFile file => Serialize(file.Head, file.Content.Length),
        HttpAction.BasicAuth basic => Serialize(CreateAuthChallenge(basic.Realm), fileLength: 0),
        _ => [],
    };

    /// <summary>Writes the response of a <c>return</c> rule with placeholders. Returns an empty span if it does not fit.</summary>
    public static ReadOnlySpan<byte> Expand(CompiledRule rule, int status, scoped in MessageView request, Span<byte> buffer)
    {
        // The status line and Content-Length are written last, in front of the rest.
        const int reserved = 128;
        var rest = new HeadWriter(buffer[reserved..]);
        rule.Text.Write(ref rest, request);
        if (rest.Overflowed)
            return default;

        // As in HAProxy, a header with an empty value is left out.
        var at = 0;
        while (rest.Written[at..].IndexOf("\r\n"u8) is > 0 and var length)
        {
            if (rest.Written[at..].IndexOf(": "u8) == length - 2)
                rest.KeepRange(at, length + 2, rest.Length - at - length - 2);
            else
                at += length + 2;
        }

        var start = new HeadWriter(buffer[..reserved]);
        start.Add(rule.Response);
        if (status != 204)
        {
            start.Add("Content-Length: "u8);
            start.Add(rest.Length - at - 2);
            start.Add("\r\n"u8);
        }

        var response = buffer[(reserved - start.Length)..(reserved + rest.Length)];
        start.Written.CopyTo(response);
        return response;
    }

    private static HttpAction.Return CreateAuthChallenge(string realm) =>
        new(401, "text/html", "<!doctype html><title>401 Unauthorized</title><h1>401 Unauthorized</h1>\n")
        {
            Fields = $"Cache-Control: no-cache\r\nWWW-Authenticate: Basic realm=\"{realm}\", charset=\"UTF-8\"\r\n",
        };

    private static byte[] Serialize(HttpAction.Return reply, int fileLength)
    {
        var body = Encoding.UTF8.GetBytes(reply.Body);
        var type = body.Length + fileLength == 0 ? "" : $"Content-Type: {reply.ContentType}\r\n";
        // RFC 9110 section 8.6: a 204 response has no Content-Length.
        var length = reply.Status == 204 ? "" : $"Content-Length: {body.Length + fileLength}\r\n";
        return
        [
            .. Encoding.Latin1.GetBytes($"HTTP/1.1 {reply.Status} {ReasonPhrases.Get(reply.Status)}\r\n{length}{type}{reply.Fields}"),
            .. "\r\n"u8,
            .. body,
        ];
    }

    /// <summary>The head of a redirect up to its location.</summary>
    public static ReadOnlySpan<byte> RedirectHead(int code) => code switch
    {
        301 => "HTTP/1.1 301 Moved Permanently\r\nContent-Length: 0\r\nLocation: "u8,
        303 => "HTTP/1.1 303 See Other\r\nContent-Length: 0\r\nLocation: "u8,
        307 => "HTTP/1.1 307 Temporary Redirect\r\nContent-Length: 0\r\nLocation: "u8,
        308 => "HTTP/1.1 308 Permanent Redirect\r\nContent-Length: 0\r\nLocation: "u8,
        _ => "HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: "u8,
    };
}
