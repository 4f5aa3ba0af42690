using System.Collections.Concurrent;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>Reads the folders of the sites' applications once for each load, so that requests need no further lookup.</summary>
/// <param name="backends">Those of all sites.</param>
internal sealed class ApplicationFolders(IEnumerable<BackendSettings> backends, ConfigReadContext reading)
{
    private const int MaxRules = 1000;

    private static readonly TimeSpan TotalTime = TimeSpan.FromSeconds(20);

    // A disk that is slow during a reload must not open what was closed.
    private static readonly ConcurrentDictionary<string, List<HtaccessRule>> LastRules = new();

    private readonly Dictionary<string, List<HtaccessRule>> _rules = [];
    private readonly int _rootCount =
        backends.Where(each => each.Http.Route is { IsWithinPhpSite: true }).DistinctBy(each => each.Http.Folder?.Root).Count();

    private TimeSpan TimePerRoot => TimeSpan.FromSeconds(Math.Clamp(TotalTime.TotalSeconds / _rootCount, 2, 10));

    /// <summary>Returns null unless the backend's folder runs PHP, or lies in a folder or path of the same site that does.</summary>
    /// <param name="siteFolders">The folders of the backend's site.</param>
    public PrivateFileSettings? FindPrivateFiles(BackendSettings backend, IEnumerable<StaticFolder> siteFolders)
    {
        if (backend.Http.Folder is not { IsInternal: false } own)
            return null;
        var root = own.Root.TrimEnd('/');
        var application = siteFolders.Prepend(own).FirstOrDefault(each => each.RunsPhp && IsAtOrBelow(root, each.Root.TrimEnd('/')));
        if (application is null && backend.Http.Route is not { IsWithinPhpSite: true })
            return null;
        application ??= own;
        var below = root[application.Root.TrimEnd('/').Length..];
        var rules = from rule in GetRules(application, backend.Site!)
                    where IsAtOrBelow(rule.Folder, below) || IsAtOrBelow(below, rule.Folder)
                    orderby rule.Names is not null
                    select rule with { Folder = rule.Folder[Math.Min(below.Length, rule.Folder.Length)..] };
        return new PrivateFileSettings([.. rules.SkipWhile(rule => !rule.IsClosed)]);
    }

    /// <summary>See <see cref="SitePath.ClosesFolder"/>.</summary>
    /// <param name="around">The backend of the nearest entry around it that has a folder.</param>
    public bool ClosesFolder(SitePath entry, BackendSettings around)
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

    private static bool IsAtOrBelow(string path, string folder) => $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal);

    private List<HtaccessRule> GetRules(StaticFolder folder, string site)
    {
        if (reading.IsOffline || _rules.ContainsKey(folder.Root))
            return _rules.GetValueOrDefault(folder.Root, []);
        var found = new FolderSearch(folder, isServed: _ => true) { SkipsFiles = true }.Run(TimePerRoot);
        var rules = (found?.AccessFiles ?? []).SelectMany(file => new Htaccess(file.Folder, file.Text).Rules).Take(MaxRules + 1).ToList();
        if (found is not { IsComplete: true } || rules.Count > MaxRules)
        {
            reading.Warnings.Add($"{site}: {folder.Root} is too large or too slow to read all its .htaccess files, so deep folders that "
                + "they close may be open. Close each, as in paths.\"/data\".respond = 404");
            var seen = rules.Select(rule => rule.Folder).ToHashSet();
            rules.AddRange(LastRules.GetValueOrDefault(folder.Root, []).Where(rule => !seen.Contains(rule.Folder)).Take(MaxRules));
        }

        return _rules[folder.Root] = LastRules[folder.Root] = rules;
    }
}
