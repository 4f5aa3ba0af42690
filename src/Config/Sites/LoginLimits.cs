using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Warns of a site's limit by a header of its login service. Limits apply before logins, so it counts no user.</summary>
internal static class LoginLimits
{
    public static IEnumerable<string> FindWarnings(NodeConfiguration services)
    {
        var limits = services.Frontends.SelectMany(frontend => frontend.Limits).Where(limit => limit.IsOfSite)
            .ToLookup(limit => limit.Name, limit => limit.Key);
        return from backend in services.Backends
               from key in limits[backend.Name]
               from header in backend.Http.Route?.IdentityHeaders ?? []
               where Reads(key, header)
               select $"{backend.Title}: rate-limit counts no user by {header}, because limits apply before the login. Write the rules "
                   + $"\"track users PERIOD %[hdr({header})]\" and \"deny 429 if {{ tracked-rate(users) gt NUMBER }}\" instead";
    }

    private static bool Reads(LimitKey key, string header) => key.On == StickKey.Header
        ? key.Name.Equals(header, StringComparison.OrdinalIgnoreCase)
        : key.Name.Contains($"hdr({header})", StringComparison.OrdinalIgnoreCase);
}
