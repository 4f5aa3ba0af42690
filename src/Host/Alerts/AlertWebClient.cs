using System.Net;
using System.Net.Mime;
using System.Text;
using System.Text.Json.Nodes;
using HaActors.Config;
using HaActors.Net.Common;

namespace HaActors.Host.Alerts;

/// <summary>
/// Sends the HTTP requests of the alerts. It tries a direct connection first, so that a proxy which the environment names for other
/// purposes does not break a target in the local network.
/// </summary>
internal sealed class AlertWebClient(IWebProxy proxy)
{
    private const int MaxBodyBytes = 1024;
    private const int MaxQuoteLength = 120;

    // Leaves the proxy half of an attempt, behind a firewall that drops direct connections.
    private static readonly TimeSpan DirectConnectTimeout = AlertAttempt.Timeout / 2;

    private static readonly TimeSpan BodyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Uses the proxy of <c>https_proxy</c>, <c>http_proxy</c> and <c>no_proxy</c>.</summary>
    public static AlertWebClient Default => new(HttpClient.DefaultProxy);

    /// <summary>A secret in the request's body, which an error must not repeat.</summary>
    public string Secret { get; init; } = "";

    public static NetworkCredential? LoginOf(Uri url)
    {
        var parts = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        return url.UserInfo.Length == 0 ? null : new NetworkCredential(parts[0], parts.ElementAtOrDefault(1));
    }

    /// <summary>Sends a POST, or a GET if there is no body. Throws unless the target accepts it.</summary>
    public async Task SendAsync(Uri url, JsonObject? body, CancellationToken cancel)
    {
        var hasProxy = !proxy.IsBypassed(url) && proxy.GetProxy(url) is not null;
        try
        {
            var connectTimeout = hasProxy ? DirectConnectTimeout : Timeout.InfiniteTimeSpan;
            await SendAsync(url, body, new() { UseProxy = false, ConnectTimeout = connectTimeout }, cancel);
        }
        catch (Exception direct) when (hasProxy && !cancel.IsCancellationRequested)
        {
            try
            {
                await SendAsync(url, body, new() { Proxy = proxy }, cancel);
            }
            catch (Exception proxied) when (!cancel.IsCancellationRequested)
            {
                var reason = $"directly: {AlertAttempt.Describe(direct)}; through the proxy: {AlertAttempt.Describe(proxied)}";
                if (proxied is AlertRefusedException refused)
                    throw new AlertRefusedException(reason, refused.Status);
                throw new IOException(reason);
            }
        }
    }

    private async Task SendAsync(Uri url, JsonObject? body, SocketsHttpHandler handler, CancellationToken cancel)
    {
        // A redirect would turn the POST into a GET, and lose the message.
        handler.AllowAutoRedirect = false;
        handler.ConnectCallback = (context, token) => AlertAttempt.ConnectAsync(context.DnsEndPoint, token);
        handler.SslOptions.CertificateChainPolicy = ChainPolicy.Create();
        using var client = new HttpClient(handler);

        // A proxy would see a login in the URL of the request.
        var target = new Uri(url.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped));
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, target);
        request.Headers.UserAgent.ParseAdd("haactors");
        if (body is not null)
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, MediaTypeNames.Application.Json);
        if (LoginOf(url) is { } login)
        {
            var credentials = Encoding.UTF8.GetBytes($"{login.UserName}:{login.Password}");
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(credentials));
        }

        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        if (response.IsSuccessStatusCode && body is not null)
            return;

        // Healthchecks responds to the ping of an unknown check with status 200 and this text.
        var text = await ReadStartAsync(response);
        if (!response.IsSuccessStatusCode || text == "OK (not found)")
        {
            var reason = $"{url.Host} responded with status {(int)response.StatusCode}{Quote(text, url)}";
            throw new AlertRefusedException(reason, response.StatusCode);
        }
    }

    private static async Task<string> ReadStartAsync(HttpResponseMessage response)
    {
        using var timeout = new CancellationTokenSource(BodyTimeout);
        try
        {
            var buffer = new byte[MaxBodyBytes];
            await using var stream = await response.Content.ReadAsStreamAsync(timeout.Token);
            var length = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, timeout.Token);
            return Encoding.UTF8.GetString(buffer, 0, length).Trim();
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return "";
        }
    }

    // An error page may repeat the URL, which is a secret. A very short part of it would match ordinary words.
    private string Quote(string body, Uri url)
    {
        var parts = $"{url.UserInfo}{url.PathAndQuery}".Split('/', ':', '?', '&', '=').Append(Secret).Where(part => part.Length >= 3);
        var text = parts.SelectMany(part => new[] { part, Uri.UnescapeDataString(part) }).OrderByDescending(part => part.Length)
            .Aggregate(body.ReplaceLineEndings(" "), (rest, part) => rest.Replace(part, Secrets.Hidden));
        return text.Length == 0 ? "" : $": {PrintableText.Truncate(text, MaxQuoteLength)}";
    }
}
