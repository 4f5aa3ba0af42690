using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Net.Common;
using HaActors.Net.Folders;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>A folder that <c>check</c> searches.</summary>
/// <param name="IsOpen">True for a path below the root that has no guard of its own.</param>
/// <param name="Site">Null outside the sites, like the entry.</param>
internal sealed record CheckedFolder(
    string Subject, HttpPoolSettings Backend, Func<string, bool> IsOpen, SiteSettings? Site = null, SitePath? Entry = null)
{
    public StaticFolder Settings => Backend.Folder!;

    public string Prefix => Backend.Route?.StrippedPrefix ?? "";
}

/// <summary>Finds the links that a folder does not follow, refusals of .htaccess files that do not apply, and uploaded scripts.</summary>
internal sealed class FolderCheck(NodeConfiguration services)
{
    private const int MaxNames = 10;

    private static readonly TimeSpan TimePerFolder = TimeSpan.FromSeconds(6), TotalTime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, HttpPoolSettings> _backends = services.Backends.ToDictionary(each => each.Name, each => each.Http);

    public IEnumerable<string> FindWarnings()
    {
        foreach (var (folder, found) in Search())
        {
            var subject = folder.Subject;
            if (found.Links.Count > 0)
            {
                yield return $"{subject}: links that lead out of the root get 403: {Join(found.Links)}. "
                    + $"To follow them, write {found.LinkSetting}";
            }

            foreach (var text in new HtaccessNotes(folder, found).List().Concat(UploadNotes.List(folder, found)))
                yield return $"{subject}: {PrintableText.From(text)}";
        }
    }

    /// <summary>Searches the folders for as long as the time allows.</summary>
    public IEnumerable<(CheckedFolder Folder, FolderFindings Found)> Search()
    {
        var start = Stopwatch.GetTimestamp();
        foreach (var (folder, search) in ListSearches().TakeWhile(_ => Stopwatch.GetElapsedTime(start) < TotalTime))
        {
            if (search.Run(TimePerFolder) is { } found)
                yield return (folder, found);
        }
    }

    public static string Join(IReadOnlyList<string> names, int max = MaxNames) =>
        string.Join(", ", names.Take(max)) + (names.Count > max ? $" and {names.Count - max} more" : "");

    public static bool Matches(SitePath entry, string url) => entry.Pattern is { } pattern
        ? Regex.IsMatch(url, pattern, RegexOptions.NonBacktracking)
        : $"{url}/".StartsWith($"{entry.Prefix}/", StringComparison.Ordinal);

    private static bool MayRun(HttpPoolSettings backend, string path) =>
        backend.Php is not { Scripts: { Length: > 0 } scripts } || !path.EndsWith(".php", StringComparison.Ordinal)
        || Regex.IsMatch(path, scripts);

    private IEnumerable<(CheckedFolder Folder, FolderSearch Search)> ListSearches()
    {
        foreach (var (name, backend) in _backends.Where(each => each.Value is { Folder: not null, Route: null }))
        {
            var search = new FolderSearch(backend.Folder!, path => MayRun(backend, path));
            yield return (new CheckedFolder($"backend {name}", backend, _ => backend.Rules.IsEmpty), search);
        }

        foreach (var site in services.Sites)
        {
            foreach (var entry in site.Paths.Where(
                path => path is { Role: PathRole.Target, Pattern: null, Folder: not null, IsInternal: false }))
            {
                var backend = _backends[entry.Backend];
                var prefix = backend.Route!.StrippedPrefix;
                var search = new FolderSearch(backend.Folder!, path => MayRun(backend, path) && IsServed(site, entry, prefix + path));
                yield return (new CheckedFolder(site.Name, backend, path => IsOpen(site, prefix + path), site, entry), search);
            }
        }
    }

    /// <summary>False if another target responds, other than a pattern for the same folder. The way to the entry counts too.</summary>
    private static bool IsServed(SiteSettings site, SitePath entry, string url)
    {
        var target = site.Paths.FirstOrDefault(
            each => each.Role == PathRole.Target && (each.Pattern is null || each.Folder != entry.Folder) && Matches(each, url), entry);
        return target == entry || $"{entry.Prefix}/".StartsWith(url, StringComparison.Ordinal);
    }

    private bool IsOpen(SiteSettings site, string url)
    {
        var entries = site.Paths.Where(each => each.Role is PathRole.Target or PathRole.Addition && Matches(each, url)).ToList();
        // The longest path has inherited from the others.
        return entries.Where(each => each.Pattern is not null).Concat(entries.Where(each => each.Pattern is null).Take(1))
            .Select(each => _backends[each.Backend])
            .All(backend => backend.Route is { HasLogin: false, Allowed: null }
                && backend.Rules.Length <= _backends[site.Id].Rules.Length);
    }
}
