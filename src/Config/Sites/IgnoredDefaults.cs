using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Sites;

/// <summary>
/// Notes the keys of <c>check-defaults</c> and <c>backend-defaults</c> that a site sets by itself. A site does not inherit them, because a
/// default that is meant for other backends, such as a database check, would take the site down.
/// </summary>
internal static class IgnoredDefaults
{
    private const int MaxNamedSites = 3;

    private static readonly Override[] Overrides =
    [
        new(["check", "type"], "a TCP check", "health = \"/PATH\" or backend.check.type",
            (type, backend) => type != "tcp" && backend.Check?.Probe is TcpProbeSettings),
        new(["check", "host"], "its own name", "backend.check.host",
            (host, backend) => host.Length > 0 && backend.Check?.Probe is HttpProbeSettings probe && probe.Host != host),
        new(["forwarded-for"], "on", "backend.forwarded-for",
            (value, backend) => value is "off" or "false" or "no" && backend.Http.ForwardedFor),
    ];

    /// <param name="root">The configuration with its sites as they were written.</param>
    public static IEnumerable<string> FindWarnings(ConfigObject root, NodeConfiguration services)
    {
        foreach (var (key, used, remedy, differs) in Overrides)
        {
            if (ConfigDefaults.Find(root, ["ha", "site-defaults", "backend", .. key])?.Value is not ConfigScalar general
                || ReferenceConf.IsDefault(general))
            {
                continue;
            }

            var differing = services.Backends.Where(backend => differs(general.Text, backend)).Select(backend => backend.Name).ToHashSet();
            var sites = ConfigDefaults.ListSiteLevels(root)
                .Where(level => differing.Contains(level.Backend) && root.Find(["ha", "backends", level.Backend, .. key]) is null)
                .Where(level => general.Equals(ConfigDefaults.FindEffective(root, [.. level.Path, "backend", .. key])?.Value))
                .Select(level => level.Path[2]).Distinct().ToList();
            if (sites.Count == 0)
                continue;
            var others = sites.Count > MaxNamedSites ? $" and {sites.Count - MaxNamedSites} more" : "";
            yield return $"{general.Path} = {general.Text} does not apply to {string.Join(", ", sites.Take(MaxNamedSites))}{others}: "
                + $"a site uses {used} unless it or ha.site-defaults sets {remedy} ({general.Source})";
        }
    }

    /// <param name="Key">The path within a backend.</param>
    /// <param name="Differs">True if the backend does not have the default's value.</param>
    private sealed record Override(string[] Key, string Used, string Remedy, Func<string, BackendSettings, bool> Differs);
}
