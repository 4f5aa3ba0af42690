using HaActors.Net.Model;

namespace HaActors.Config.Routing;

/// <summary>
/// Prevents clients from spoofing identity headers, which carry the authenticated user, through another frontend of the same backend. The
/// servers cannot tell which frontend a request came through, so a frontend without authentication must remove those headers too.
/// </summary>
internal static class IdentityHeaders
{
    public static NodeConfiguration CopyToBackends(NodeConfiguration services)
    {
        services = AddLoginHeaders(services);
        var trusted = (from frontend in services.Frontends
                       from rule in frontend.Http?.Rules ?? []
                       from header in rule.IdentityHeaders()
                       from backend in services.Backends
                       where frontend.Serves(backend.Name)
                       select (Frontend: frontend.Name, Backend: backend.Name, Header: header)).ToArray();
        return trusted.Length == 0 ? services : services with { Frontends = [.. services.Frontends.Select(Protect)] };

        FrontendSettings Protect(FrontendSettings frontend)
        {
            var headers = trusted.Where(each => each.Frontend != frontend.Name && frontend.Serves(each.Backend))
                .Select(each => each.Header);
            return frontend.Http is { } http
                ? frontend with { Http = http with { SharedIdentityHeaders = [.. headers.Distinct()] } }
                : frontend;
        }
    }

    private static NodeConfiguration AddLoginHeaders(NodeConfiguration services)
    {
        var byBackend = services.Backends.SelectMany(backend => backend.Http.ListActions(), (backend, action) => (backend.Name, action))
            .SelectMany(each => new HttpRule(null, each.action).IdentityHeaders(), (each, header) => (each.Name, header))
            .ToLookup(each => each.Name, each => each.header);
        return services with { Frontends = [.. services.Frontends.Select(Add)] };

        FrontendSettings Add(FrontendSettings frontend)
        {
            if (frontend.Http is not { } http)
                return frontend;
            // A frontend also logs the requests that it redirects to a site.
            var backends = frontend.ServedBackends().Concat(http.Sites.SelectMany(site => site.Backends));
            var headers = http.Rules.SelectMany(rule => rule.IdentityHeaders()).Concat(backends.SelectMany(name => byBackend[name]));
            return frontend with { Http = http with { LoginHeaders = [.. headers.Distinct()] } };
        }
    }
}
