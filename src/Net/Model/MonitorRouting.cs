using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Net.Model;

/// <summary>Finds the route that a visitor's request for a monitor's URL would take: the rule of the proxy, without the guards.</summary>
/// <param name="routes">A site's <see cref="SiteSettings.Paths"/>, with their settings.</param>
public sealed class MonitorRouting(IReadOnlyList<(SitePath Path, RouteSettings Settings)> routes)
{
    /// <summary>Sets the backend, the target and the headers. Returns null if the proxy itself responds to the URL.</summary>
    public MonitorSettings? Route(MonitorSettings monitor)
    {
        var written = monitor.Url.Path;
        var path = Encode(Uri.UnescapeDataString(written));
        var entries = routes.Where(route => route.Path.Role <= PathRole.Addition && Matches(route.Path, path)).ToList();
        var target = entries.First(route => route.Path.Pattern is null || route.Path.Role == PathRole.Target);
        var applied = entries[..(entries.FindIndex(route => route.Path.Pattern is null) + 1)].AsEnumerable().Reverse().ToList();
        var selected = applied.Select(route => route.Path).Aggregate(target, Merge);
        if (selected.Settings.Target is not (RouteTarget.Servers or RouteTarget.Folder) || selected.Settings.IsInternal)
            return null;

        var kept = written.Split('/').Skip(selected.Settings.StrippedPrefix.Split('/').Length);
        return monitor with
        {
            Backend = selected.Settings.Routes.FirstOrDefault(route => route.Name == monitor.RouteName)?.Backend ?? selected.Path.Backend,
            Target = new($"/{string.Join('/', kept)}{monitor.Url.Query}"),
            Headers = [.. applied[0].Settings.RequestHeaders, .. applied.Skip(1).SelectMany(route => route.Settings.Own!.RequestHeaders)],
        };
    }

    private static bool Matches(SitePath entry, string path) => entry.Pattern is { } pattern
        ? Regex.IsMatch(path, pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant)
        : $"{path}/".StartsWith($"{Encode(entry.Prefix)}/", StringComparison.Ordinal);

    private static string Encode(string path) =>
        string.Concat(Encoding.UTF8.GetBytes(path).Select(code => code is > 0x20 and < 0x7f ? $"{(char)code}" : $"%{code:X2}"));

    private (SitePath Path, RouteSettings Settings) Merge((SitePath Path, RouteSettings Settings) before, SitePath entry) =>
        before.Path.Merges.FirstOrDefault(merge => merge.Entry == entry.Backend) is { } merged
            ? routes.FirstOrDefault(route => route.Path.Backend == merged.Backend, before)
            : before;
}
