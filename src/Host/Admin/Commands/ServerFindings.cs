using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Commands;

/// <summary>Reports each dead address once, with the sites and backends that it affects, however many of them share it.</summary>
internal sealed class ServerFindings
{
    // More findings than this probably have a common cause, and are merged.
    private const int MaxFindings = 3;
    private const int MaxNames = 3;

    private readonly List<AdminMessages.ServerRow> _down;
    private readonly List<string> _emptyBackends;
    private readonly HashSet<string> _emptied;
    private readonly Dictionary<string, (string Site, string Prefix)> _paths;

    public ServerFindings(IReadOnlyCollection<AdminMessages.ServerRow> servers, IEnumerable<SiteSettings> sites)
    {
        _down = [.. servers.Where(IsDown)];
        _emptyBackends = [.. servers.GroupBy(server => server.Backend).Where(all => !all.Any(IsUsable)).Select(all => all.Key)];
        _emptied = [.. _emptyBackends.Intersect(_down.Select(server => server.Backend))];
        _paths = sites.SelectMany(site => site.Paths, (site, path) => (path.Backend, (site.Name, path.Prefix))).ToDictionary();
    }

    public static bool IsDown(AdminMessages.ServerRow server) => server is { Admin: "ready", State: "down" or "going-up" };

    /// <summary>Whether the server is available for new clients.</summary>
    public static bool IsUsable(AdminMessages.ServerRow server) =>
        server is { Admin: "ready", State: not ("down" or "going-up" or "draining" or "standby") };

    /// <summary>True if the problem only repeats a consequence that <see cref="Find"/> reports with its cause.</summary>
    public bool Explains(StatusMessages.ProblemRow problem) => _emptied.Contains(problem.EmptyBackend);

    public IEnumerable<Finding> Find()
    {
        // Addresses that serve the same backends share a finding.
        var groups = _down.GroupBy(AddressOf)
            .GroupBy(address => string.Join(' ', address.Select(server => server.Backend)))
            .Select(addresses => addresses.SelectMany(address => address).ToList())
            .ToList();
        var causes = groups.Count > MaxFindings ? [Describe(_down)] : groups.Select(Describe);
        return causes.Concat(_emptyBackends.Except(_emptied)
            .Select(backend => new Finding(StatusLevel.Bad, "backend", $"{NameOf(backend)} has no server", "", backend)));
    }

    private static string AddressOf(AdminMessages.ServerRow server) =>
        server.Address.Length > 0 ? server.Address : $"{server.Backend}/{server.Server}";

    private Finding Describe(List<AdminMessages.ServerRow> down)
    {
        var isEmptied = down.Select(server => server.Backend).Distinct().ToLookup(_emptied.Contains);
        var effects = new[] { ListNames(isEmptied[true], "unavailable"), ListNames(isEmptied[false], "degraded") }.OfType<string>();
        return new Finding(
            isEmptied.Contains(true) ? StatusLevel.Bad : StatusLevel.Warning,
            "server",
            $"{NameList.Format(down.Select(AddressOf), MaxNames)} down ({string.Join("; ", effects)})",
            down.Select(server => server.Since).Min(StringComparer.Ordinal)!,
            string.Join(' ', down.Select(server => $"{server.Backend}/{server.Server}")));
    }

    /// <summary>Omits the paths of a site that is listed itself. Returns null if there are no backends.</summary>
    private string? ListNames(IEnumerable<string> backends, string effect)
    {
        var all = backends.Select(NameOf).ToHashSet();
        var names = backends.Select(backend => _paths.TryGetValue(backend, out var path) && all.Contains(path.Site)
            ? path.Site
            : NameOf(backend));
        return all.Count == 0 ? null : $"{NameList.Format(names, MaxNames)} {effect}";
    }

    private string NameOf(string backend) => _paths.TryGetValue(backend, out var path) ? path.Site + path.Prefix : backend;
}
