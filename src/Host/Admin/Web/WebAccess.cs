using System.Net;
using System.Security.Cryptography;
using System.Text;
using HaActors.Actors.Admin;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Host.Admin.Api;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Admin.Web;

/// <summary>
/// The logins and tokens of one configuration. The API accepts only tokens, because a browser resends a login automatically, which would
/// let another site forge a request. Thread-safe.
/// </summary>
internal sealed class WebAccess(StatusPageSettings settings, string node, EventTally tally, ILogger logger)
{
    private const string Scheme = "Bearer ";

    private readonly LoginThrottle _throttle = new(TimeProvider.System);
    private readonly CancellationTokenSource _revoked = new();

    /// <summary>
    /// Middleware for the pages. If logins are configured, no Host header check against DNS rebinding is needed, because a browser sends no
    /// credentials to an attacker's origin.
    /// </summary>
    public Func<HttpContext, RequestDelegate, Task> CheckPageAsync { get; } = settings.Logins.IsEmpty && settings.Viewers.IsEmpty
        ? new HostHeaderFilter(node, settings.Hosts, tally).CheckAsync
        : new PageAuthentication(settings.Logins, settings.Viewers, tally, TimeProvider.System, logger).AuthenticateAsync;

    /// <summary>Signaled when these credentials are revoked, which ends the streams that were opened with them.</summary>
    public CancellationToken Revoked => _revoked.Token;

    public void Revoke() => _ = _revoked.CancelAsync();

    public bool IsPublic(HttpRequest request) => settings.HasPublicMetrics && request.Path.Value == "/metrics";

    public bool HasSameAccessRules(StatusPageSettings other) => settings.Logins.SequenceEqual(other.Logins)
        && settings.HasPublicMetrics == other.HasPublicMetrics
        && settings.Viewers.SequenceEqual(other.Viewers) && settings.Hosts.SequenceEqual(other.Hosts)
        && settings.Tokens.SequenceEqual(other.Tokens);

    /// <summary>Returns the request's token (RFC 6750), or null after responding with 401.</summary>
    public async Task<ApiToken?> AuthenticateAsync(HttpContext context)
    {
        var authorization = context.Request.Headers.Authorization.ToString();
        if (authorization.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
            await _throttle.WaitAsync(address, context.RequestAborted);
            var hash = HashOf(authorization[Scheme.Length..].Trim());
            if (settings.Tokens.FirstOrDefault(known => CryptographicOperations.FixedTimeEquals(HashOf(known.Secret), hash)) is { } token)
                return token;
            _throttle.RecordFailure(address);
            tally.Increment("pages", "refused", "wrong token");
        }

        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"HaActors\"";
        await context.Response.SendProblemAsync(new ApiException(
            StatusCodes.Status401Unauthorized, "send a token from ha.admin.http.tokens in the header Authorization: Bearer SECRET"));
        return null;
    }

    private static byte[] HashOf(string secret) => SHA256.HashData(Encoding.UTF8.GetBytes(secret));
}
