using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Config.Sites;
using HaActors.Net.Common;
using HaActors.Net.Folders;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Finds the links that a folder does not follow, and the refusals of .htaccess files that do not apply.</summary>
internal sealed class FolderCheck(NodeConfiguration services)
{
    private const int MaxNames = 10;

    private static readonly TimeSpan TimePerFolder = TimeSpan.FromSeconds(6), TotalTime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, HttpPoolSettings> _backends = services.Backends.ToDictionary(each => each.Name, each => each.Http);

    public IEnumerable<string> FindWarnings()
    {
        var start = Stopwatch.GetTimestamp();
        foreach (var (subject, backend, search, isOpen) in ListSearches().TakeWhile(_ => Stopwatch.GetElapsedTime(start) < TotalTime))
        {
            if (search.Run(TimePerFolder) is not { } found)
                continue;
            if (found.Links.Count > 0)
            {
                yield return $"{subject}: links that lead out of the root get 403: {Join(found.Links)}. "
                    + $"To follow them, write {found.LinkSetting}";
            }

            var files = found.AccessFiles.Where(file => isOpen($"{file.Folder}/"))
                .Select(file => (file.Folder, Content: new Htaccess(file.Folder, file.Text))).ToList();
            if ((backend.PrivateFiles is null ? DescribeUnread(backend, files) : DescribeUnfollowed(backend, files)) is { } text)
                yield return $"{subject}: {PrintableText.From(text)}";
        }
    }

    private static string? DescribeUnread(HttpPoolSettings backend, List<(string Folder, Htaccess Content)> files)
    {
        var urls = files.Where(file => file.Content.Rules.Exists(rule => rule is { IsClosed: true, Names: null or "^.*$" or ".*" }))
            .Select(file => backend.Route?.StrippedPrefix + file.Folder).Order(StringComparer.Ordinal).ToList();
        if (urls is not [var first, ..])
            return null;
        var remedy = first.Length == 0 ? "Choose the public folder as root" : $"Close each, as in paths.\"{first}\".respond = 404";
        return $".htaccess is not read, so folders that it closes are open: {Join([.. urls.Select(url => $"{url}/")])}. {remedy}";
    }

    private static string? DescribeUnfollowed(HttpPoolSettings backend, List<(string Folder, Htaccess Content)> files)
    {
        var root = backend.Folder!.Root.TrimEnd('/');
        if (backend.Folder.Unhidden.Length == 0 && files is [("", var own), ..] && own.Rules is [{ IsClosed: true, Names: null }])
            return $"{root}/.htaccess closes the whole folder. Choose the public folder as root, or give the site a login or allow";
        var lines = files.SelectMany(file => file.Content.UnfollowedLines.Take(3), (file, line) => $"{root}{file.Folder}/.htaccess:{line}");
        return lines.ToList() is [_, ..] all
            ? $"refusals that depend on the client or the URL, or cannot be read, do not apply: {Join(all)}. "
                + "Write each as an entry of paths, with allow or respond = 404"
            : null;
    }

    private static string Join(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");

    private static bool Matches(SitePath entry, string url) => entry.Pattern is { } pattern
        ? Regex.IsMatch(url, pattern, RegexOptions.NonBacktracking)
        : $"{url}/".StartsWith($"{entry.Prefix}/", StringComparison.Ordinal);

    private static bool MayRun(HttpPoolSettings backend, string path) =>
        backend.Php is not { Scripts: { Length: > 0 } scripts } || !path.EndsWith(".php", StringComparison.Ordinal)
        || Regex.IsMatch(path, scripts);

    private IEnumerable<(string Subject, HttpPoolSettings Backend, FolderSearch Search, Func<string, bool> IsOpen)> ListSearches()
    {
        foreach (var (name, backend) in _backends.Where(each => each.Value is { Folder: not null, Route: null }))
        {
            var search = new FolderSearch(backend.Folder!, path => MayRun(backend, path));
            yield return ($"backend {name}", backend, search, _ => backend.Rules.IsEmpty);
        }

        foreach (var site in services.Sites)
        {
            foreach (var entry in site.Paths.Where(
                path => path is { Role: PathRole.Target, Pattern: null, Folder: not null, IsInternal: false }))
            {
                var backend = _backends[entry.Backend];
                var prefix = backend.Route!.StrippedPrefix;
                var search = new FolderSearch(backend.Folder!, path => MayRun(backend, path) && IsServed(site, entry, prefix + path));
                yield return (site.Name, backend, search, path => IsOpen(site, prefix + path));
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
            .All(backend => backend.Route is { Users: null, Allowed: null, Login: null }
                && backend.Rules.Length <= _backends[site.Id].Rules.Length);
    }
}
