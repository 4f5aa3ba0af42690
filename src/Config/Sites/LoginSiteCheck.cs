using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Sites;

/// <summary>
/// Objects to a login service that is reached through a site. That site would replace X-Forwarded-Host with its own name, for which the
/// service commonly admits everyone.
/// </summary>
internal static class LoginSiteCheck
{
    private const string Remedy = "which would hide the visitor's host from the login service; write the service's own address instead";

    public static void Run(List<Site> sites, ConfigReadContext reading)
    {
        // The index needs valid names.
        if (!reading.Errors.IsEmpty)
            return;
        var proxies = sites.Where(site => site.Routes.Any(route => route.Settings.Target == RouteTarget.Servers));
        var index = new SiteIndex([.. proxies.Select(site => site.Settings)]);
        foreach (var route in sites.SelectMany(site => site.Routes))
        {
            if (route is not { Settings.Login: ForwardAuthAction { Host: { } host }, LoginBackend: ConfigValue url }
                || index.Find(host) is not { } site)
            {
                continue;
            }

            if (site.Hosts.Contains(host))
                reading.Fail(url.Path, host, $"is a site of this configuration, {Remedy}", url.Source);
            // A name below a wildcard may lead to another machine.
            else if (site.Port == 0 && !host.Contains(':'))
                reading.Warnings.Add($"{url.Path}: {host} may lead to the site {site.Name}, {Remedy} ({url.Source})");
        }
    }
}
