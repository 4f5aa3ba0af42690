using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>What the two APIs of Hetzner have in common: authentication, JSON, error codes and rate limits. Thread-safe.</summary>
internal sealed class HetznerApi(ProviderSettings settings, CallBudget budget, TimeProvider time, HttpClient? client = null)
{
    private const int MaxResponseBytes = 1024 * 1024;
    private const int MaxCodeLength = 40;

    // The Robot API blocks the caller's address for ten minutes after three failed logins.
    private static readonly TimeSpan LoginPause = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromMinutes(10);

    // Connections are not reused: one that died during a network fault would delay the takeover by a whole timeout.
    private static readonly HttpClient SharedClient = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ConnectCallback = Connector.ConnectHttpAsync,
        ConnectTimeout = TimeSpan.FromSeconds(5),
        PooledConnectionLifetime = TimeSpan.Zero,
        SslOptions = { CertificateChainPolicy = ChainPolicy.Create() },
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = MaxResponseBytes,
    };

    private volatile RejectedLogin? _rejected;

    /// <summary>Sends a GET request, or a POST request if there is content, and returns the response body.</summary>
    /// <param name="harmlessCode">An error code that counts as success.</param>
    public async Task<JsonNode> SendAsync(string path, HttpContent? content, CancellationToken cancel, string? harmlessCode = null)
    {
        var token = TokenFile.Read(settings, out var fault) ?? throw new ProviderException($"{settings.TokenFile} {fault}");
        if (_rejected is { } rejected && rejected.Token == token && time.GetElapsedTime(rejected.At) < LoginPause)
            throw UnauthorizedError();

        using var response = await RequestAsync(path, content, token, cancel).ConfigureAwait(false);
        var body = Parse(await response.Content.ReadAsByteArrayAsync(cancel).ConfigureAwait(false));
        var code = ErrorCodeOf(body).Replace(token.Text, "", StringComparison.Ordinal);
        if (response.IsSuccessStatusCode || code == harmlessCode)
            return body ?? throw new ProviderException("the response is not a JSON object");

        if (response.StatusCode == HttpStatusCode.Unauthorized)
        {
            if (settings.Type == ProviderType.HetznerDedicated)
                _rejected = new RejectedLogin(token, time.GetTimestamp());
            throw UnauthorizedError();
        }

        // The Robot API reports its rate limit with status 403.
        if (response.StatusCode == HttpStatusCode.TooManyRequests || code == "RATE_LIMIT_EXCEEDED")
        {
            var pause = response.Headers.RetryAfter?.Delta ?? (settings.Timings.RetryInterval * 4);
            pause = pause < MaxRetryAfter ? pause : MaxRetryAfter;
            // The Robot API limits each operation separately.
            if (settings.Type == ProviderType.HetznerDedicated && content is null)
                budget.PauseQueries(pause);
            else
                budget.PauseAll(pause);
        }

        throw new ProviderException($"HTTP {(int)response.StatusCode} {code}".TrimEnd());
    }

    /// <summary>Returns <c>error.code</c>, or an empty string. The error's free text is never shown: it may quote the request.</summary>
    public static string ErrorCodeOf(JsonNode? body) =>
        (body?["error"] as JsonObject)?["code"]?.ToString() is { Length: <= MaxCodeLength } code
        && code.All(c => char.IsAsciiLetter(c) || c == '_')
            ? code
            : "";

    private async Task<HttpResponseMessage> RequestAsync(string path, HttpContent? content, Password token, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(content is null ? HttpMethod.Get : HttpMethod.Post, settings.Url + path);
        request.Content = content;
        request.Headers.UserAgent.ParseAdd("haactors");
        request.Headers.Authorization = settings.Type == ProviderType.HetznerCloud
            ? new AuthenticationHeaderValue("Bearer", token.Text)
            : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(token.Text)));
        try
        {
            return await (client ?? SharedClient).SendAsync(request, cancel).ConfigureAwait(false);
        }
        catch (HttpRequestException e)
        {
            var isBeforeRequest = e.HttpRequestError
                is HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError;
            throw new ProviderException($"{settings.Url}: {(isBeforeRequest ? e.GetBaseException().Message : "no valid HTTP response")}");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new ProviderException($"{settings.Url}: the connection timed out");
        }
    }

    private ProviderException UnauthorizedError() => new($"HTTP 401: the provider rejects the credentials in {settings.TokenFile}");

    private static JsonObject? Parse(byte[] body)
    {
        try
        {
            return JsonNode.Parse(body) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record RejectedLogin(Password Token, long At);
}
