using System.Buffers.Text;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Acme;

/// <summary>
/// Sends the requests of one attempt to obtain a certificate to the CA, one at a time. A failed request throws <see cref="AcmeException"/>.
/// </summary>
internal sealed class AcmeClient(AcmeSettings settings, HttpMessageHandler handler, TimeProvider time, CancellationToken cancel)
    : IDisposable
{
    private const int MaxNonceRetries = 10;

    // A request that fails for a passing reason is repeated after 1, 2, 4 and 8 s. A longer wait is left to the next attempt.
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(1), MaxRetryDelay = TimeSpan.FromSeconds(10);

    // The upper limit for Retry-After. It equals the period of Let's Encrypt's longest rate limit.
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromDays(7);

    private readonly HttpClient _http = new(handler) { Timeout = TimeSpan.FromSeconds(30), MaxResponseContentBufferSize = 1 << 20 };
    private AcmeResources.DirectoryUrls? _directory;
    private string? _nonce;

    public static HttpMessageHandler CreateHandler(AcmeSettings settings)
    {
        var roots = new X509Certificate2Collection();
        roots.ImportFromPem(settings.TrustedRoots);
        return new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectCallback = Connector.ConnectHttpAsync,
            SslOptions = { CertificateChainPolicy = ChainPolicy.Create(settings.TrustedRoots.Length > 0 ? roots : null) },
        };
    }

    /// <summary>Returns the account's URL. Registering a key again returns its existing account.</summary>
    public async Task<string> RegisterAsync(AcmeAccount account)
    {
        var url = (await GetDirectoryAsync()).NewAccount;
        var request = new JsonObject { ["termsOfServiceAgreed"] = true };
        if (settings.Email.Length > 0)
            request["contact"] = new JsonArray($"mailto:{settings.Email}");
        if (settings.EabSecret is { } secret)
            request["externalAccountBinding"] = new AccountKey(account.Key).SignAccountBinding(url, settings.EabKeyId, secret);
        return LocationOf(await PostAsync(account, url, request));
    }

    /// <summary>Returns the new order's URL.</summary>
    public async Task<string> CreateOrderAsync(AcmeAccount account, AcmeCertificate? replaced)
    {
        var directory = await GetDirectoryAsync();
        var identifiers = settings.GetNamesToOrder().Select(name => new JsonObject { ["type"] = "dns", ["value"] = name });
        var request = new JsonObject { ["identifiers"] = new JsonArray([.. identifiers]) };
        if (settings.Profile.Length > 0)
            request["profile"] = RequireProfile(directory);
        if (directory.RenewalInfo is not null && replaced is not null && RenewalIdOf(replaced) is { } id)
            request["replaces"] = id;
        try
        {
            return LocationOf(await PostAsync(account, directory.NewOrder, request));
        }
        catch (AcmeException error) when (request.ContainsKey("replaces")
            && error is { RetryAfter: null, IsTransient: false } or { Status: HttpStatusCode.NotFound })
        {
            // Retry without the "replaces" field whatever the error type, because CAs report a rejection of that field with different error
            // types.
            return await CreateOrderAsync(account, replaced: null);
        }
    }

    /// <summary>Requests the renewal window (RFC 9773). Returns null if the CA offers none.</summary>
    public async Task<AcmeResponse?> GetRenewalInfoAsync(AcmeCertificate certificate) =>
        (await GetDirectoryAsync()).RenewalInfo is { } url && RenewalIdOf(certificate) is { } id
            ? await SendAsync(HttpMethod.Get, $"{url.TrimEnd('/')}/{id}")
            : null;

    /// <param name="payload">Null to read the resource.</param>
    public async Task<AcmeResponse> PostAsync(AcmeAccount account, string url, JsonObject? payload = null)
    {
        var directory = await GetDirectoryAsync();
        return await RetryAsync(() => SignAndSendAsync(account, url, payload, directory.NewNonce));
    }

    /// <summary>True if the CA refuses the account itself, as it does after a deactivation (RFC 8555 section 7.3.6).</summary>
    public async Task<bool> IsDeactivatedAsync(AcmeAccount account)
    {
        try
        {
            return (await PostAsync(account, account.Url!)).Deserialize<AcmeResources.Account>().Status is "deactivated" or "revoked";
        }
        catch (Exception error) when (error is AcmeException or JsonException)
        {
            return error is AcmeException { Type: "unauthorized" };
        }
    }

    public void Dispose() => _http.Dispose();

    // A CA without profiles would ignore the field, and issue another kind of certificate.
    private string RequireProfile(AcmeResources.DirectoryUrls directory)
    {
        var offered = directory.Meta?.Profiles ?? [];
        var names = string.Join(", ", offered.Keys.DefaultIfEmpty("none"));
        return offered.ContainsKey(settings.Profile)
            ? settings.Profile
            : throw new AcmeException($"the CA does not offer the profile {settings.Profile}; it offers {names}");
    }

    private async Task<AcmeResponse> RetryAsync(Func<Task<AcmeResponse>> send)
    {
        var start = time.GetTimestamp();
        for (var delay = FirstRetryDelay; ; delay *= 2)
        {
            try
            {
                return await send();
            }
            catch (AcmeException error)
                when (error.IsTransient && error is not { Status: HttpStatusCode.TooManyRequests, RetryAfter: null })
            {
                var pause = error.RetryAfter > delay ? error.RetryAfter.Value : delay;
                // After a timeout, another node gets its turn: this one may be unable to reach the CA.
                if (pause > MaxRetryDelay || time.GetElapsedTime(start) >= _http.Timeout)
                    throw;
                await Task.Delay(pause, time, cancel);
            }
        }
    }

    private async Task<AcmeResponse> SignAndSendAsync(AcmeAccount account, string url, JsonObject? payload, string nonceUrl)
    {
        for (var retries = 0; ; retries++)
        {
            if (_nonce is null)
                await SendAsync(HttpMethod.Head, nonceUrl);
            var signed = new AccountKey(account.Key)
                .Sign(url, _nonce ?? throw new AcmeException("the CA sent no nonce"), account.Url, payload);
            _nonce = null;
            try
            {
                return await SendAsync(HttpMethod.Post, url, signed);
            }
            catch (AcmeException error) when (error.Type == "badNonce" && retries < MaxNonceRetries)
            {
                // A bad nonce is normal (RFC 8555 section 6.5). Retry with the new nonce from the error response.
            }
        }
    }

    private static string LocationOf(AcmeResponse response) =>
        response.Location ?? throw new AcmeException("the CA sent no Location header");

    // Builds the certificate identifier for renewal information requests (RFC 9773 section 4.1).
    private static string? RenewalIdOf(AcmeCertificate certificate)
    {
        using var leaf = X509Certificate2.CreateFromPem(certificate.Pem.Chain);
        return leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } issuer
            ? $"{Base64Url.EncodeToString(issuer.Span)}.{Base64Url.EncodeToString(leaf.SerialNumberBytes.Span)}"
            : null;
    }

    private static AcmeException CreateException(HttpStatusCode status, AcmeResponse response)
    {
        AcmeResources.Error error;
        try
        {
            error = response.Deserialize<AcmeResources.Error>();
        }
        catch (JsonException)
        {
            error = new(Detail: "not an ACME response");
        }

        var type = error.Type.Split(':')[^1];
        return new AcmeException($"the CA responded with {$"{(int)status} {type}".TrimEnd()}: {error.Describe()}")
        {
            Type = type,
            Status = status,
            // Let's Encrypt reads from database replicas, so a new resource can be "not found" for a moment.
            IsTransient = status is HttpStatusCode.NotFound or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError,
            RetryAfter = response.RetryAfter,
        };
    }

    // Not repeated: it is an attempt's first request, so no work is lost, and a wrong URL or an unreachable CA is reported immediately.
    private async Task<AcmeResources.DirectoryUrls> GetDirectoryAsync() =>
        _directory ??= (await SendAsync(HttpMethod.Get, settings.Directory.Text)).Deserialize<AcmeResources.DirectoryUrls>();

    private async Task<AcmeResponse> SendAsync(HttpMethod method, string url, JsonObject? body = null)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var target) || target.Scheme != Uri.UriSchemeHttps)
            throw new AcmeException($"the CA sent a URL that is not https: {url}");
        using var request = new HttpRequestMessage(method, target);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("haactors", typeof(AcmeClient).Assembly.GetName().Version?.ToString(3)));
        if (body is not null)
            request.Content = new StringContent(body.ToJsonString(), new MediaTypeHeaderValue("application/jose+json"));
        try
        {
            using var message = await _http.SendAsync(request, cancel);
            var headers = message.Headers;
            if (headers.TryGetValues("Replay-Nonce", out var nonces))
                _nonce = nonces.First();
            var wait = headers.RetryAfter?.Delta ?? headers.RetryAfter?.Date - time.GetUtcNow();
            var response = new AcmeResponse(
                await message.Content.ReadAsStringAsync(cancel),
                headers.Location is { } location ? new Uri(target, location).OriginalString : null,
                wait > MaxRetryAfter ? MaxRetryAfter : wait);
            return message.IsSuccessStatusCode ? response : throw CreateException(message.StatusCode, response);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            var reason = error is HttpRequestException ? error.GetBaseException().Message : "timed out";
            throw new AcmeException($"the request to {target.Authority} failed: {reason}") { IsTransient = true };
        }
    }
}
