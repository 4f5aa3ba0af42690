using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Validates the paths with <c>internal = on</c>, and keeps their files out of the site's other folders.</summary>
internal static class InternalPaths
{
    public const string Rule = "applies only to an entry of paths that has root as its only target, and is not a pattern";

    /// <summary>With these, a client would tell Rack which file to name.</summary>
    public static readonly string[] ReservedHeaders = ["X-Accel-Mapping", "X-Sendfile-Type"];

    public static void RejectUnusedKeys(ConfigObject entry, ConfigReadContext reading)
    {
        foreach (var value in ListSet(KeyTraits.SelectsFile))
            reading.Fail(value, "has no effect in an internal path, where the application names each file");
        foreach (var value in ListSet(KeyTraits.Access))
            reading.Fail(value, "has no effect in an internal path; write it for the application's URL");

        IEnumerable<ConfigValue> ListSet(KeyTraits trait) => SiteKeys.NamesWith(trait).Select(key => entry.Find(key)).OfType<ConfigValue>()
            .Where(value => !RouteReader.IsEmpty(value) && value is not ConfigScalar { Text: "off" or "false" or "no" });
    }

    public static List<string> ListRoots(IEnumerable<BackendSettings> backends) =>
        [.. backends.Where(each => each.Http.Folder is { IsInternal: true }).Select(each => each.Http.Folder!.Root).Distinct()];

    /// <summary>Links can lead anywhere, so each public folder gets all roots, whatever their paths are.</summary>
    public static BackendSettings Exclude(BackendSettings backend, List<string> roots) =>
        roots.Count > 0 && backend.Http.Folder is { IsInternal: false } folder
            ? backend with { Http = backend.Http with { Folder = folder with { InternalRoots = string.Join('\n', roots) } } }
            : backend;

    /// <summary>Compares the paths as they are written.</summary>
    public static IEnumerable<string> FindWarnings(NodeConfiguration services)
    {
        var backends = services.Backends.Where(backend => backend.Http.Folder is not null).ToLookup(each => each.Http.Folder!.IsInternal);
        return (from closed in backends[true].DistinctBy(backend => (backend.Site, backend.Http.Folder!.Root))
                from open in backends[false].DistinctBy(backend => (backend.Site ?? backend.Name, backend.Http.Folder))
                select DescribeOverlap(closed, open)).OfType<string>();
    }

    private static string? DescribeOverlap(BackendSettings closed, BackendSettings open)
    {
        var root = Normalize(closed.Http.Folder!.Root);
        var folder = open.Http.Folder!;
        var published = folder.LinkTargets.Split('\n').Prepend(folder.Root).Where(path => path.Length > 0).Select(Normalize);
        if (open.Site == closed.Site)
        {
            return Normalize(folder.Root) == root
                ? $"{open.Title} has the root of the internal path {closed.Title}, so its files get 404. Give one of them another folder"
                : null;
        }

        if (folder.InternalRoots.Split('\n').Any(path => path.Length > 0 && Normalize(path) == root))
            return null;
        return published.FirstOrDefault(path => root.StartsWith(path, StringComparison.Ordinal)) is { } wider
            ? $"{open.Title} publishes {wider}, and with it the files of the internal path {closed.Title}. "
                + "Move them, or give that site an internal path with the same root"
            : null;
    }

    private static string Normalize(string path) =>
        $"/{string.Concat(path.Split('/').Where(name => name is not ("" or ".")).Select(name => $"{name}/"))}";
}
