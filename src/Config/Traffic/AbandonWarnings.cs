using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Warns of a site or backend whose <c>abandoned-requests</c> has no slot to keep.</summary>
internal static class AbandonWarnings
{
    private static readonly string[][] DefaultKeys =
    [
        ["ha", "site-defaults", "abandoned-requests"],
        ["ha", "site-defaults", "backend", "abandoned-requests"],
        ["ha", "backend-defaults", "abandoned-requests"],
    ];

    /// <param name="root">The configuration as it was written.</param>
    public static IEnumerable<string> Find(ConfigObject root, NodeConfiguration services)
    {
        var groups = services.Backends.Where(backend => backend.Http.OnAbandoned == AbandonAction.KeepOpen)
            .GroupBy(backend => backend.Site ?? $"backend {backend.Name}").ToList();
        // A default is meant for those that have maxconn.
        var isDefault = DefaultKeys.Any(key => root.Find(key) is ConfigScalar { Text: "keep-open" });
        if (isDefault && groups.Exists(group => group.Any(HasLimit)))
            return [];
        return from backends in groups
               where !backends.Any(HasLimit)
               select $"{backends.Key}: abandoned-requests = keep-open has no effect without maxconn; set it to the number of workers";
    }

    private static bool HasLimit(BackendSettings backend) =>
        backend.Servers.Append(backend.ServerDefaults).Any(server => server.MaxConnections > 0);
}
