using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>Relates the folders of a site to those of its application.</summary>
internal static class ApplicationFolders
{
    /// <summary>Sets <see cref="StaticFolder.ApplicationRoot"/> if the folder runs PHP, or lies in a folder or path that does.</summary>
    /// <param name="siteFolders">The folders of the backend's site.</param>
    public static BackendSettings Bind(BackendSettings backend, IEnumerable<StaticFolder> siteFolders)
    {
        if (backend.Http.Folder is not { IsInternal: false } own)
            return backend;
        var root = own.Root.TrimEnd('/');
        var application = siteFolders.Prepend(own).FirstOrDefault(each => each.RunsPhp && IsAtOrBelow(root, each.Root.TrimEnd('/')));
        if (application is null && backend.Http.Route is not { IsWithinPhpSite: true })
            return backend;
        var folder = own with
        {
            ApplicationRoot = application is null || application.Root.TrimEnd('/') == root ? own.Root : AsParent(application.Root),
            Url = Uri.UnescapeDataString(backend.Http.Route?.StrippedPrefix ?? ""),
        };
        return backend with { Http = backend.Http with { Folder = folder } };
    }

    /// <summary>See <see cref="SitePath.ClosesFolder"/>.</summary>
    /// <param name="around">The backend of the nearest entry around it that has a folder.</param>
    public static bool ClosesFolder(SitePath entry, BackendSettings around, ConfigReadContext reading)
    {
        if (reading.IsOffline || around.Http is not { Folder.Root: var root, Route: { Target: RouteTarget.Servers } route })
            return false;
        var prefix = route.StrippedPrefix;
        if (entry.Pattern is { } pattern)
        {
            var compiled = SharedPattern.Get(pattern, PatternOptions.Unicode);
            return FolderProbe.HasFolder(root, name => compiled.IsMatch($"{prefix}/{name}/a".AsSpan()));
        }

        var path = root + entry.Prefix[prefix.Length..];
        return FolderProbe.HasFolder(Path.GetDirectoryName(path) ?? "/", name => name == Path.GetFileName(path));
    }

    private static string AsParent(string root) => root.TrimEnd('/') is [_, ..] path ? path : "/";

    private static bool IsAtOrBelow(string path, string folder) => $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal);
}
