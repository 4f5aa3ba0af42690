using HaActors.Config.Syntax;

namespace HaActors.Config.Sites;

/// <summary>
/// Decides whether the sticky cookie of a site is Secure. Over HTTP, a browser would neither send nor replace such a cookie. But it
/// rejects a cookie with SameSite=None that is not Secure.
/// </summary>
/// <param name="AlsoServesHttp">True if a site with TLS has <c>https-redirect = off</c>.</param>
/// <param name="BackendDefaults">The block <c>ha.backend-defaults</c>.</param>
internal sealed record CookieSecurity(bool UsesTls, bool AlsoServesHttp, ConfigObject? BackendDefaults)
{
    private static readonly string[] SameSite = ["cookie", "same-site"];

    /// <param name="backend">The route's <c>backend</c> block.</param>
    public bool IsSecure(ConfigObject? backend) =>
        UsesTls && (!AlsoServesHttp || (backend?.Find(SameSite) ?? BackendDefaults?.Find(SameSite)) is ConfigScalar { Text: "none" });
}
