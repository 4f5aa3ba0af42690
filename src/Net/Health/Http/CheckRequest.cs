using System.Text;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Http;

/// <summary>Writes the request of an HTTP check.</summary>
internal static class CheckRequest
{
    /// <param name="authority">The Host of a standard request that has none configured.</param>
    public static byte[] Create(HttpProbeSettings http, string authority)
    {
        var body = Encoding.UTF8.GetBytes(http.Body);
        string[] headers = [.. ListHeaders(http, authority, body.Length)];
        if (!http.PhpVariables.IsEmpty)
            return FastCgiCheck.CreateRequest(http, http.Host ?? authority, headers, body);
        var version = http.RequestForm == CheckRequestForm.Bare10 ? "1.0" : "1.1";
        string[] lines = [$"{http.Method} {http.Uri.Text} HTTP/{version}", .. headers, "", ""];
        return [.. Encoding.UTF8.GetBytes(string.Join("\r\n", lines)), .. body];
    }

    private static IEnumerable<string> ListHeaders(HttpProbeSettings http, string authority, int bodyLength)
    {
        var isStandard = http.RequestForm == CheckRequestForm.Standard;
        if (isStandard || http.Host is not null)
            yield return $"Host: {http.Host ?? authority}";
        if (isStandard && !Has("User-Agent:"))
            yield return "User-Agent: haactors";
        if (isStandard && !Has("Accept:"))
            yield return "Accept: */*";
        foreach (var header in http.Headers)
            yield return header;
        if (bodyLength > 0 || (!isStandard && http.Method is not ("OPTIONS" or "GET" or "HEAD" or "DELETE")))
            yield return $"Content-Length: {bodyLength}";
        // RFC 6455 section 4.1: the key is any 16 bytes.
        if (!isStandard && Has("Upgrade: websocket") && !Has("Sec-WebSocket-Key:"))
            yield return $"Sec-WebSocket-Key: {Convert.ToBase64String(Guid.NewGuid().ToByteArray())}";
        if (!isStandard && Has("Upgrade:"))
            yield return "Connection: Upgrade";
        else if (http.RequestForm != CheckRequestForm.Bare10)
            yield return "Connection: close";

        bool Has(string start) => http.Headers.Any(own => own.StartsWith(start, StringComparison.OrdinalIgnoreCase));
    }
}
