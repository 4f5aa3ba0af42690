using HaActors.Proxy.Log;

namespace HaActors.Host.Tests.Proxy.Tokens;

/// <summary>Runs sites whose <c>jwt</c> has the key of <see cref="Issuer"/> in a file.</summary>
public abstract class TokenSiteTest(SessionLog? log = null) : SiteProxyTest(log)
{
    private protected TestIssuer Issuer { get; } = new();

    private protected string KeyFile => field ??= Files.Write("keys.json", TestIssuer.KeySetOf(Issuer));

    /// <summary>The keys of a site with the server A. Its header X-Customer has the claim "customer".</summary>
    private protected string Api =>
        $"to = @A, jwt {{ issuer = \"{TestIssuer.Url}\", audience = shop, keys = \"{KeyFile}\", headers.X-Customer = customer }}";

    protected override void CleanUp() => Issuer.Dispose();
}
