using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// Protects the live page's commands against cross-site request forgery, because browsers send basic credentials automatically. A command
/// needs a token that only the page receives, and a matching SameSite cookie. Thread-safe.
/// </summary>
/// <param name="node">
/// The node's name, which becomes part of the cookie's name. Through tunnels, a browser may reach several nodes on different ports of one
/// host name, and cookies are shared across ports.
/// </param>
internal sealed class CsrfGuard(string node)
{
    public const string Header = "X-HaActors-Token";

    /// <summary>
    /// The key is random for each process, so tokens become invalid on a restart. The page gets a new token when it reconnects.
    /// </summary>
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);

    private string CookieName => $"haactors-{node}";

    /// <summary>The authenticated user's name, or empty if no login is required.</summary>
    public static string UserOf(HttpContext context) => context.User.Identity?.Name ?? "";

    /// <summary>Returns a token for the page and sets the matching cookie.</summary>
    /// <returns>Empty for a read-only user.</returns>
    public string IssueToken(HttpContext context)
    {
        if (!context.User.IsInRole(PageAuthentication.Operator))
            return "";
        var cookie = context.Request.Cookies[CookieName];
        if (cookie is not { Length: 32 })
        {
            cookie = Convert.ToHexString(RandomNumberGenerator.GetBytes(16));
            context.Response.Cookies.Append(
                CookieName,
                cookie,
                new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = context.Request.IsHttps });
        }

        return TokenOf(context, cookie);
    }

    /// <returns>Null if the command is allowed, otherwise the reason for rejecting it.</returns>
    public string? Validate(HttpContext context)
    {
        var request = context.Request;
        if (!context.User.IsInRole(PageAuthentication.Operator))
            return "this page is read-only for you: changes require a login as a user listed in ha.admin.http.auth";
        if (request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "same-origin"))
            return "cross-site request rejected";
        if (request.Headers.Origin.ToString() is { Length: > 0 } origin && !IsSameOrigin(request.Host, origin))
            return "cross-site request rejected";
        var token = Encoding.UTF8.GetBytes(request.Headers[Header].ToString());
        return request.Cookies[CookieName] is { } cookie
            && CryptographicOperations.FixedTimeEquals(token, Encoding.UTF8.GetBytes(TokenOf(context, cookie)))
            ? null
            : "this page is out of date: reload it";
    }

    private static bool IsSameOrigin(HostString host, string origin) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var from) && from.Authority.Equals(host.Value, StringComparison.OrdinalIgnoreCase);

    private string TokenOf(HttpContext context, string cookie) =>
        Convert.ToHexString(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{cookie} {UserOf(context)}")));
}
