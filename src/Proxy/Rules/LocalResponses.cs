using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Responses that the proxy generates itself.</summary>
internal static class LocalResponses
{
    /// <summary>Returns the fixed response of an action, without the content of a file. Empty if the action has none.</summary>
    public static byte[] Serialize(HttpAction action) => action switch
    {
        HttpAction.Return reply => Serialize(reply, fileLength: 0),
        HttpAction.ReturnFile file => Serialize(file.Head, file.Content.Length),
        HttpAction.BasicAuth basic => Serialize(CreateAuthChallenge(basic.Realm), fileLength: 0),
        _ => [],
    };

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
