using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Checks;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Reads a site's <c>monitor</c>, and finds the route that a visitor's request for its URL would take.</summary>
internal static partial class MonitorReader
{
    private const string UrlRule = "must be a path of this site, such as \"/\" or \"/health?full=1\", in at most 200 ASCII characters "
        + "without spaces, \"//\", \"/./\", \"/..\" or \"#\"; or empty";

    public static readonly string[] Keys =
        ["monitor", "monitor-interval", "monitor-timeout", "monitor-expect-status", "monitor-expect-string"];

    /// <summary>Returns null if the site has none. A default does not apply where the proxy itself responds to the URL.</summary>
    /// <param name="routeName">See <see cref="MonitorSettings.RouteName"/>.</param>
    public static MonitorSettings? Read(Section site, ImmutableArray<SiteRoute> routes, string? routeName = null)
    {
        var monitor = new MonitorSettings(
            new(site.GetMatchingText("monitor", UrlPattern(), UrlRule)),
            ReadSeconds(site, "monitor-interval", TimeSpan.FromHours(1)),
            ReadSeconds(site, "monitor-timeout", TimeSpan.FromMinutes(1)),
            HttpCheckReader.ReadStatuses(site, "monitor-expect-status"),
            site.GetText("monitor-expect-string"))
        {
            RouteName = routeName,
            FollowsRedirects = ReferenceConf.IsDefault(site.Find("monitor-expect-status")),
        };
        if (!UrlPattern().IsMatch(monitor.Url.Text))
            return null;
        var routing = new MonitorRouting([.. routes.Select(route => (route.Path, route.Settings))]);
        if (monitor.Url.Path.Length > 0 && routing.Route(monitor) is { } routed)
            return routed;

        var (unused, rule) = monitor.Url.Path.Length == 0
            ? (Keys[1..], "needs monitor = \"/PATH\"")
            : (Keys, $"needs a URL that to, php or root serves, but the proxy itself responds to {monitor.Url}");
        foreach (var value in unused.Select(site.FindOwn).OfType<ConfigValue>())
            site.Reading.Fail(value, rule);
        return null;
    }

    /// <summary>A route has the site's monitor if the URL leads to its entry. Its own keys replace those of the site.</summary>
    public static ImmutableArray<MonitorSettings> ReadOfRoutes(Section site, ImmutableArray<SiteRoute> routes)
    {
        List<(MonitorSettings Monitor, SiteRoute Route)> found = [];
        var written = routes.Reverse().Where(route => route.Written is not null).ToList();
        foreach (var route in written)
        {
            var (name, keys) = route.Written!.Value;
            if (Read(site.DefaultsFor(keys), routes, name) is { } monitor && monitor.Backend == route.Path.Backend)
                found.Add((monitor, route));
        }

        foreach (var unused in written.SelectMany(ListOwn).Except(found.SelectMany(each => ListOwn(each.Route))))
            site.Reading.Fail(unused, "needs a monitor whose URL leads to the site or path that has this route");
        return [.. found.Select(each => each.Monitor)];
    }

    /// <summary>Returns the keys of a monitor that are written in an entry of <c>routes</c>, unless they turn it off.</summary>
    public static IEnumerable<ConfigValue> ListOwn(SiteRoute route) =>
        route.Written is { Keys: var keys } && keys.Find("monitor") is not ConfigScalar { Text: "" }
            ? Keys.Select(key => keys.Find(key)).OfType<ConfigValue>()
            : [];

    private static TimeSpan ReadSeconds(Section site, string key, TimeSpan max)
    {
        var duration = site.GetDuration(key, TimeSpan.FromSeconds(1), max);
        if (duration.Ticks % TimeSpan.TicksPerSecond != 0)
            site.Reading.Fail(site.Find(key)!, "must be a whole number of seconds");
        return duration;
    }

    [GeneratedRegex(@"^((?![^?]*/(\.?/|\.\.))/[!-~-[#]]{0,199})?\z")]
    private static partial Regex UrlPattern();
}
