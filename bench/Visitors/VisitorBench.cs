using HaActors.Lab.Network;

namespace HaActors.Bench.Visitors;

/// <summary>A proxy and the way in which the browser reaches it.</summary>
internal sealed record VisitedProxy(string Name, int Port, bool UsesHttp3 = false, bool UsesSysctl = false);

/// <summary>The milliseconds from the start of the connection.</summary>
internal sealed record PageTimes(double Usable, double MainPhoto, double Loaded);

/// <inheritdoc cref="PageTimes"/>
internal sealed record PostTimes(double FirstPaint, double MainPhoto);

/// <param name="Click">The milliseconds of a small request beside a download.</param>
internal sealed record VisitorResult(PageTimes Hinted, PageTimes Plain, PageTimes Deferred, PostTimes Post, double Click);

/// <summary>How long a visitor on a slow link waits behind each proxy.</summary>
internal static class VisitorBench
{
    public const int DefaultVisits = 3;

    private const double MaxUsableShare = 0.8, MaxClickMilliseconds = 200;

    // Repeated visits to one proxy differ by this much.
    private const double MaxLoadedShare = 1.02, MaxPartShare = 1.15;

    public static readonly (string File, string Package)[] Requirements =
    [
        ("chromium", "chromium"), ("caddy", "caddy"), ("nginx", "nginx"), ("haproxy", "haproxy"), ("curl", "curl"), ("cc", "gcc"),
        .. WordPress.Requirements,
    ];

    public static readonly VisitedProxy Ours = new("HaActors", ShopSite.NodePort);
    public static readonly VisitedProxy Nginx = new("nginx", ShopSite.NginxPort);
    public static readonly VisitedProxy TunedNginx = new("nginx, `tcp_notsent_lowat = 16384`", ShopSite.NginxPort, UsesSysctl: true);
    public static readonly VisitedProxy Haproxy = new("HAProxy", ShopSite.HaproxyPort);

    private static readonly VisitedProxy[] Proxies =
    [
        Ours,
        Nginx,
        TunedNginx,
        Haproxy,
        new("Caddy", ShopSite.CaddyPort),
        new("HaActors, HTTP/3", ShopSite.NodePort, UsesHttp3: true),
        new("Caddy, HTTP/3", ShopSite.CaddyPort, UsesHttp3: true),
    ];

    /// <param name="visits">Each time is the median of this many visits.</param>
    public static Dictionary<VisitedProxy, VisitorResult> Measure(string programs, int visits) => RunSite(programs, compresses: false, () =>
    {
        // Loads the browser from the disk, and the node's code for both protocols.
        Browser.Visit(Ours.Port, ShopPages.Hinted, usesHttp3: false);
        Browser.Visit(Ours.Port, ShopPages.Hinted, usesHttp3: true);
        return Proxies.ToDictionary(proxy => proxy, proxy => Measure(proxy, visits));
    });

    /// <summary>Returns what the WordPress post reports behind proxies that cache and compress.</summary>
    public static Dictionary<VisitedProxy, Dictionary<string, double>> MeasureCompression(string programs, int visits)
    {
        VisitedProxy[] proxies = [Ours with { Name = "HaActors, `compress = on`" }, Nginx with { Name = "nginx, `gzip on`" }];
        return RunSite(programs, compresses: true, () => proxies.ToDictionary(proxy => proxy, proxy =>
        {
            // The first visit fills the cache, and the second has the stored copies made.
            VisitRepeatedly(proxy, WordPress.Post, visits: 2);
            return VisitRepeatedly(proxy, WordPress.Post, visits);
        }));
    }

    public static IEnumerable<string> FindMissedTargets(Dictionary<VisitedProxy, VisitorResult> results)
    {
        var nginx = results[Nginx];
        foreach (var (proxy, ours) in results.Where(each => each.Key.Port == Ours.Port))
        {
            if (ours.Hinted.Usable > MaxUsableShare * nginx.Hinted.Usable || ours.Plain.Usable > MaxUsableShare * nginx.Plain.Usable)
                yield return $"{proxy.Name}: a page is not usable within {MaxUsableShare} of nginx's time";
            if (ours.Hinted.Loaded > MaxLoadedShare * nginx.Hinted.Loaded || ours.Plain.Loaded > MaxLoadedShare * nginx.Plain.Loaded)
                yield return $"{proxy.Name}: a page is complete later than behind nginx";
            if (ours.Deferred.Usable > MaxPartShare * nginx.Deferred.Usable)
                yield return $"{proxy.Name}: a deferred script runs later than behind nginx";
            if (MainPhotos(ours).Zip(MainPhotos(nginx)).Any(times => times.First > MaxPartShare * times.Second))
                yield return $"{proxy.Name}: a main photo arrives later than behind nginx";
            if (ours.Click > MaxClickMilliseconds)
                yield return $"{proxy.Name}: a small request beside a download takes more than {MaxClickMilliseconds} ms";
        }
    }

    private static double[] MainPhotos(VisitorResult result) =>
        [result.Hinted.MainPhoto, result.Plain.MainPhoto, result.Deferred.MainPhoto, result.Post.MainPhoto];

    private static VisitorResult Measure(VisitedProxy proxy, int visits)
    {
        Console.Error.WriteLine($"bench: visiting {proxy.Name}");
        ShopSite.LimitUnsent(proxy.UsesSysctl);
        var post = Visit(WordPress.Post);
        return new VisitorResult(
            MeasurePage(ShopPages.Hinted),
            MeasurePage(ShopPages.Plain),
            MeasurePage(ShopPages.Deferred),
            new PostTimes(post["paint"], post["photo"]),
            Visit(ShopPages.Clicks)["click"]);

        PageTimes MeasurePage(string page)
        {
            var times = Visit(page);
            return new PageTimes(times["usable"], times["photo"], times["loaded"]);
        }

        Dictionary<string, double> Visit(string page) => VisitRepeatedly(proxy, page, visits);
    }

    /// <summary>Returns the median of each reported value.</summary>
    private static Dictionary<string, double> VisitRepeatedly(VisitedProxy proxy, string page, int visits) => Enumerable.Range(0, visits)
        .SelectMany(_ => Browser.Visit(proxy.Port, page, proxy.UsesHttp3))
        .GroupBy(time => time.Key, time => time.Value)
        .ToDictionary(times => times.Key, times => times.Order().ElementAt(visits / 2));

    private static T RunSite<T>(string programs, bool compresses, Func<T> measure)
    {
        LabNetwork.EnsureRoot();
        foreach (var (file, package) in Requirements)
            Tools.EnsureInstalled(file, package);
        ShopSite.CreateNetwork();
        try
        {
            ShopSite.Start(programs, compresses);
            return measure();
        }
        finally
        {
            LabNetwork.Remove();
        }
    }
}
