using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Connects the sites with their frontends and backends, after those have been read.</summary>
internal sealed class SiteBinder(ServiceSettings services, ConfigReadContext reading)
{
    private readonly OrderedDictionary<string, BackendSettings> _backends =
        new(services.Backends.Select(backend => KeyValuePair.Create(backend.Name, backend)));

    public ServiceSettings Bind(List<Site> sites)
    {
        if (sites.Count == 0 || !sites.SelectMany(site => site.Routes).All(route => _backends.ContainsKey(route.Path.Backend)))
            return services;
        var bound = services with { Sites = [.. sites.Select(BindBackends)] };
        if (services.Frontends.FirstOrDefault(frontend => frontend.Name == SiteSettings.TlsFrontend) is { Binds: [var first, ..] } secure
            && !secure.Binds.Any(bind => bind.Port == 443))
        {
            ChangeRoute(SiteSettings.RedirectBackend, route => route with { HttpsPort = first.Port });
        }

        return bound with
        {
            Frontends = [.. services.Frontends.Select(frontend => BindFrontend(frontend, sites, bound))],
            Backends = [.. _backends.Values],
        };
    }

    private SiteSettings BindBackends(Site site)
    {
        var identities = site.Routes.SelectMany(route => _backends[route.Path.Backend].Http.Rules)
            .SelectMany(rule => rule.IdentityHeaders()).Distinct().ToList();
        // Each path follows the one that encloses it.
        foreach (var route in site.Routes.Reverse())
        {
            _backends[route.Path.Backend] = _backends[route.Path.Backend] with { Title = site.Hosts[0].Text + route.Path.Prefix };
            if (identities.Count > 0)
                ChangeRoute(route.Path.Backend, settings => settings with { IdentityHeaders = [.. identities] });
            if (route.Parent is not null)
                ShareServers(_backends[route.Path.Backend], _backends[route.Parent]);
        }

        var paths = from route in site.Routes
                    let backend = _backends[route.Path.Backend]
                    select route.Path with { Pool = backend.SharesServersOf ?? backend.Name, Folder = backend.Http.Folder?.Root };
        return site.ToSettings() with { Paths = [.. paths] };
    }

    private void ShareServers(BackendSettings backend, BackendSettings parent)
    {
        if (backend.Servers.IsEmpty || backend.Discovery != parent.Discovery
            || !backend.Servers.Select(server => server.Identity()).SequenceEqual(parent.Servers.Select(server => server.Identity())))
        {
            return;
        }

        _backends[backend.Name] = backend with { SharesServersOf = parent.SharesServersOf ?? parent.Name };
    }

    private void ChangeRoute(string name, Func<RouteSettings, RouteSettings> change)
    {
        if (_backends.GetValueOrDefault(name) is { Http.Route: { } route } backend)
            _backends[name] = backend with { Http = backend.Http with { Route = change(route) } };
    }

    private FrontendSettings BindFrontend(FrontendSettings frontend, List<Site> sites, ServiceSettings bound)
    {
        var isTls = frontend.Name == SiteSettings.TlsFrontend;
        if (isTls ? !sites.Exists(site => site.UsesTls) : frontend.Name != SiteSettings.PlainFrontend)
            return frontend;
        if (frontend.Http is not { } http)
        {
            reading.Fail($"ha.frontends.{frontend.Name}.mode", null, "must be http, to serve the sites", sites[0].Hosts[0].Source);
            return frontend;
        }

        var tls = frontend.Tls;
        if (isTls && tls is not null)
            tls = tls with { OwnCertificates = new SiteCertificateFinder(tls.Certificates, reading).Find(sites, bound.Sites) };
        var own = isTls ? bound.Sites.RemoveAll(site => !site.UsesTls) : bound.Sites;
        return frontend with { Http = http with { Sites = own }, Tls = tls };
    }
}
