using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Common;

namespace HaActors.Net.Downloads;

/// <summary>Identifies the version of a resource for a conditional request (RFC 9110 section 8.8). Empty if the server sent none.</summary>
public sealed record Validators(string ETag = "", DateTimeOffset? LastModified = null);

/// <summary>The body of a response with status 200.</summary>
/// <param name="IsDelimited">False if only the end of the connection ended the body, so that a truncation would go unnoticed.</param>
public sealed record Download(byte[] Content, Validators Validators, bool IsDelimited);

/// <summary>A download has failed. The message has no secret, and no text of the server's body.</summary>
public sealed class DownloadException(string reason) : Exception(reason);

/// <summary>
/// A GET request with limits on its size and duration. It uses the proxy of <c>https_proxy</c> and <c>no_proxy</c>, and follows redirects
/// only to HTTPS.
/// </summary>
/// <param name="MaxBytes">The limit on the body.</param>
public sealed record HttpsDownload(Uri Url, int MaxBytes)
{
    private const int MaxRedirects = 5;

    /// <summary>Sent only to the origin of <see cref="Url"/>, because they may be secrets.</summary>
    public ImmutableArray<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>The only trusted CAs, as PEM. Empty for those of the system.</summary>
    public string TrustedRoots { get; init; } = "";

    /// <summary>The limit for all requests together, including the body.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    public IWebProxy Proxy { get; init; } = HttpClient.DefaultProxy;

    /// <summary>Returns null if the resource still has the known version.</summary>
    /// <param name="known">Those of the caller's copy, or null.</param>
    /// <exception cref="DownloadException">There is no whole body with status 200.</exception>
    public async Task<Download?> GetAsync(Validators? known = null, CancellationToken cancel = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Timeout);
        try
        {
            using var client = CreateClient();
            return await FollowAsync(client, known ?? new Validators(), limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new DownloadException($"it did not finish within {Timeout.TotalSeconds} s");
        }
        catch (Exception error) when (error is HttpRequestException or IOException or UriFormatException or NotSupportedException)
        {
            throw new DownloadException(Describe(error));
        }
    }

    private static string Describe(Exception error) => error switch
    {
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } => "the response is truncated",
        HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } => "the response is not valid HTTP",
        // The message of .NET has the proxy's URL, with its password.
        HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError } => "the proxy has refused the connection",
        _ => PrintableText.Truncate(PrintableText.From(error.GetBaseException().Message).TrimEnd('.'), 200),
    };

    private static bool IsRedirect(HttpStatusCode status) => (int)status is 301 or 302 or 303 or 307 or 308;

    private HttpMessageInvoker CreateClient()
    {
        var roots = new X509Certificate2Collection();
        roots.ImportFromPem(TrustedRoots);
        return new HttpMessageInvoker(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            Proxy = Proxy,
            ConnectCallback = Connector.ConnectHttpAsync,
            SslOptions = { CertificateChainPolicy = ChainPolicy.Create(TrustedRoots.Length > 0 ? roots : null) },
        });
    }

    private async Task<Download?> FollowAsync(HttpMessageInvoker client, Validators known, CancellationToken cancel)
    {
        var url = Url;
        for (var redirects = 0; redirects <= MaxRedirects; redirects++)
        {
            if (url.Scheme != Uri.UriSchemeHttps)
                throw new DownloadException("it leads to a URL without HTTPS");
            using var request = CreateRequest(url, known);
            using var response = await client.SendAsync(request, cancel).ConfigureAwait(false);
            if (response.StatusCode == HttpStatusCode.OK)
                return await ReadAsync(response, cancel).ConfigureAwait(false);
            if (response.StatusCode == HttpStatusCode.NotModified && known != new Validators())
                return null;
            if (!IsRedirect(response.StatusCode) || response.Headers.Location is not { } location)
                throw new DownloadException($"{url.Host} responded with status {(int)response.StatusCode}");
            url = new Uri(url, location);
        }

        throw new DownloadException($"it has more than {MaxRedirects} redirects");
    }

    private HttpRequestMessage CreateRequest(Uri url, Validators known)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        foreach (var (name, value) in url.Authority == Url.Authority ? Headers : [])
            request.Headers.TryAddWithoutValidation(name, value);
        if (!request.Headers.Contains("User-Agent"))
            request.Headers.UserAgent.ParseAdd("haactors");
        // A date has whole seconds, so it would hide a second change within one of them.
        if (EntityTagHeaderValue.TryParse(known.ETag, out var tag))
            request.Headers.IfNoneMatch.Add(tag);
        else
            request.Headers.IfModifiedSince = known.LastModified;
        return request;
    }

    private async Task<Download> ReadAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        var (headers, length) = (response.Headers, response.Content.Headers.ContentLength);
        if (length > MaxBytes)
            throw CreateSizeError();
        using var content = new MemoryStream((int)(length ?? 0));
        using var body = await response.Content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        var chunk = new byte[64 << 10];
        while (await body.ReadAsync(chunk, cancel).ConfigureAwait(false) is > 0 and var count)
        {
            if (content.Length + count > MaxBytes)
                throw CreateSizeError();
            content.Write(chunk, 0, count);
        }

        // RFC 9110 section 8.8.2.2: a date identifies a version only if that second had ended when the response was made.
        var modified = response.Content.Headers.LastModified;
        var tag = headers.ETag is { Tag.Length: <= 256 } sent ? $"{sent}" : "";
        var validators = new Validators(tag, modified < headers.Date ? modified : null);
        var bytes = content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
        return new Download(bytes, validators, IsDelimited: length is not null || headers.TransferEncodingChunked == true);
    }

    private DownloadException CreateSizeError() =>
        new($"it exceeds {(MaxBytes % (1 << 20) == 0 ? $"{MaxBytes >> 20} MB" : $"{MaxBytes} bytes")}");
}
