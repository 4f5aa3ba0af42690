using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Reads <c>https-redirect</c>, and finds the protection that a site loses if it is served without TLS too.</summary>
internal static class PlainHttpCheck
{
    private const string Key = "https-redirect";

    /// <summary>Returns the key's value if it turns a redirect off; otherwise null.</summary>
    public static ConfigValue? ReadKey(Section site, bool canRedirect)
    {
        var redirects = site.GetBool(Key);
        if (!canRedirect && site.FindOwn(Key) is { } unused)
            site.Reading.Fail(unused, "needs https = on, and a site without its own port or frontend-name");
        return canRedirect && !redirects ? site.Find(Key) : null;
    }

    public static void Run(List<Site> sites, NodeConfiguration services, ConfigReadContext reading)
    {
        var secure = services.Frontends.FirstOrDefault(frontend => frontend.Name == SiteSettings.TlsFrontend);
        var plain = services.Frontends.FirstOrDefault(frontend => frontend.Name == SiteSettings.PlainFrontend);
        if (!sites.Exists(site => site.PlainHttp is not null) || secure?.Http is not { } http || plain?.Http is null)
            return;
        var backends = services.Backends.ToDictionary(backend => backend.Name, backend => backend.Http);
        var index = new SiteIndex(http.Sites);
        var lacksGuards = ListGuards(secure).Except(ListGuards(plain)).Any()
            || (!secure.ConnectionRules.IsEmpty && plain.ConnectionRules.IsEmpty);
        foreach (var site in sites)
        {
            if (site.PlainHttp is not { } key)
                continue;
            var name = site.Settings.Name;
            if (FindNameWithCertificate(site.Settings, secure, index) is { } guarded)
                reading.Fail(key, $"would serve {guarded} without the client certificate that it requires; write {Key} = on in {name}");
            if (plain.Http.Rules.Any(IsLogin) || site.Settings.Backends.Select(backends.GetValueOrDefault).Any(HasLogin))
            {
                reading.Warnings.Add($"{key.Path}: {name} has a password, jwt or forward-auth, whose credentials clients can now send "
                    + $"unencrypted. Move the protected paths to another site ({key.Source})");
            }

            if (lacksGuards)
            {
                reading.Warnings.Add($"{key.Path}: the access rules of ha.frontends.{secure.Name} do not apply to {name} on port 80. "
                    + $"Move them into the site, or repeat them in ha.frontends.{plain.Name} ({key.Source})");
            }
        }
    }

    private static bool IsLogin(HttpRule rule) => rule.Action.IsLogin;

    private static bool HasLogin(HttpPoolSettings? backend) =>
        backend is not null && (backend.Route is { HasLogin: true } || backend.Rules.Any(IsLogin));

    private static IEnumerable<string> ListGuards(FrontendSettings frontend) =>
        from rule in frontend.Http!.Rules
        where rule.Action.Refuses
        select rule.Description;

    // A wildcard site also serves the names below it that only client-auth lists.
    private static string? FindNameWithCertificate(SiteSettings site, FrontendSettings secure, SiteIndex index)
    {
        if (secure.Tls is not { } tls)
            return null;
        var byName = UnguardedNames.IndexByName(tls.ClientAuthByName);
        return site.HostNames.Concat(byName.Keys.Where(name => index.Find(name)?.Name == site.Name))
            .FirstOrDefault(name => UnguardedNames.RequiresCertificate(tls, byName, name));
    }
}
