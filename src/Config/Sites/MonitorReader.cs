using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Checks;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>Reads a site's <c>monitor</c>, and finds the route that a visitor's request for its URL would take.</summary>
internal static partial class MonitorReader
{
    private const string UrlRule = "must be a path of this site, such as \"/\" or \"/health?full=1\", in at most 200 ASCII characters "
        + "without spaces, \"//\", \"/./\", \"/..\" or \"#\"; or empty";

    public static readonly string[] Keys =
        ["monitor", "monitor-interval", "monitor-timeout", "monitor-expect-status", "monitor-expect-string"];

    /// <summary>Returns null if the site has none. A default does not apply where the proxy itself responds to the URL.</summary>
    public static MonitorSettings? Read(Section site, ImmutableArray<SiteRoute> routes)
    {
        var monitor = new MonitorSettings(
            site.GetMatchingText("monitor", UrlPattern(), UrlRule),
            ReadSeconds(site, "monitor-interval", TimeSpan.FromHours(1)),
            ReadSeconds(site, "monitor-timeout", TimeSpan.FromMinutes(1)),
            HttpCheckReader.ReadStatuses(site, "monitor-expect-status"),
            site.GetText("monitor-expect-string"));
        if (!UrlPattern().IsMatch(monitor.Url))
            return null;
        if (monitor.Url.Length > 0 && Route(monitor, routes) is { } routed)
            return routed;

        var (unused, rule) = monitor.Url.Length == 0
            ? (Keys[1..], "needs monitor = \"/PATH\"")
            : (Keys, $"needs a URL that to, php or root serves, but the proxy itself responds to {monitor.Url}");
        foreach (var value in unused.Select(site.FindOwn).OfType<ConfigValue>())
            site.Reading.Fail(value, rule);
        return null;
    }

    private static TimeSpan ReadSeconds(Section site, string key, TimeSpan max)
    {
        var duration = site.GetDuration(key, TimeSpan.FromSeconds(1), max);
        if (duration.Ticks % TimeSpan.TicksPerSecond != 0)
            site.Reading.Fail(site.Find(key)!, "must be a whole number of seconds");
        return duration;
    }

    // The rule of LoopSite.Select, without the guards.
    private static MonitorSettings? Route(MonitorSettings monitor, ImmutableArray<SiteRoute> routes)
    {
        var written = monitor.Url.Split('?')[0];
        var path = Patterns.PercentEncode(Uri.UnescapeDataString(written));
        var entries = routes.Where(route => route.Path.Role != PathRole.Merged && Matches(route.Path, path)).ToList();
        var target = entries.First(route => route.Path.Pattern is null || route.Path.Role == PathRole.Target);
        var applied = entries[..(entries.FindIndex(route => route.Path.Pattern is null) + 1)].AsEnumerable().Reverse().ToList();
        var selected = applied.Aggregate(target, Merge);
        if (selected.Settings.Target is not (RouteTarget.Servers or RouteTarget.Folder))
            return null;

        var kept = written.Split('/').Skip(selected.Settings.StrippedPrefix.Split('/').Length);
        return monitor with
        {
            Backend = selected.Path.Backend,
            Target = $"/{string.Join('/', kept)}{monitor.Url[written.Length..]}",
            Headers = [.. applied[0].Settings.RequestHeaders, .. applied.Skip(1).SelectMany(route => route.Settings.Own!.RequestHeaders)],
        };

        SiteRoute Merge(SiteRoute before, SiteRoute entry) =>
            before.Path.Merges.FirstOrDefault(merge => merge.Entry == entry.Path.Backend) is { } merged
                ? routes.FirstOrDefault(route => route.Path.Backend == merged.Backend, before)
                : before;
    }

    private static bool Matches(SitePath entry, string path) => entry.Pattern is { } pattern
        ? Patterns.Compile(pattern, ignoreCase: false).IsMatch(path)
        : $"{path}/".StartsWith($"{Patterns.PercentEncode(entry.Prefix)}/", StringComparison.Ordinal);

    [GeneratedRegex(@"^((?![^?]*/(\.?/|\.\.))/[!-~-[#]]{0,199})?\z")]
    private static partial Regex UrlPattern();
}
