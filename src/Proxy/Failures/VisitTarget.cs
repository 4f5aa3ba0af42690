using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Failures;

/// <summary>What a request has asked for, which decides how much its result says about the site.</summary>
/// <param name="Url">See <see cref="UrlHistory.Hash"/>.</param>
/// <param name="Path">See <see cref="UrlHistory.HashPath"/>.</param>
/// <param name="IsAsset">True for a file that often still works while the application fails.</param>
internal readonly record struct VisitTarget(int Url, int Path, bool IsHomePage, bool IsAsset)
{
    private const int NotModified = 304;
    private const int MaxExtensionLength = 6;

    private static ReadOnlySpan<byte> AssetExtensions => ".css.js.mjs.map.png.jpg.jpeg.gif.svg.ico.webp.avif.woff.woff2.ttf.txt."u8;

    public static bool IsAssetPath(ReadOnlySpan<byte> path)
    {
        var end = path[Math.Max(0, path.Length - MaxExtensionLength)..];
        var dot = end.LastIndexOf((byte)'.');
        if (dot < 0)
            return false;
        var extension = end[dot..];
        var at = AssetExtensions.IndexOf(extension);
        return at >= 0 && AssetExtensions[at + extension.Length] == '.';
    }

    /// <param name="milliseconds">The time until the response began.</param>
    /// <param name="now">Milliseconds on a monotonic clock.</param>
    public void RememberSuccess(UrlHistory urls, long milliseconds, long now)
    {
        urls.OnSuccess(Url);
        urls.Paths.OnSuccess(Path, milliseconds, now);
    }

    /// <param name="isStale">True if the cache has replaced a failure.</param>
    public void CountSuccess(CounterCell counters, int status, bool isStale)
    {
        counters.Add(isStale ? ExchangeCounter.StaleVisits : ExchangeCounter.GoodVisits, 1);
        if (!IsAsset && status is (>= 200 and < 300) or NotModified)
            counters.Add(ExchangeCounter.GoodPages, 1);
        if (IsHomePage)
            counters.Add(ExchangeCounter.HomeResponses, 1);
    }

    /// <summary>Counts what a 5xx response proves.</summary>
    public void CountError(CounterCell counters, UrlHistory urls, string backend, bool hasReachedServer)
    {
        CountLoss(counters, urls, urls.Paths.HasWorked(Path));
        if (urls.OnFailure(Url, backend) || !hasReachedServer)
            counters.Add(ExchangeCounter.OutageVisits, 1);
        else if (IsHomePage)
            counters.Add(ExchangeCounter.HomeFailures, 1);
        if (urls.HasWorked(Url) || !hasReachedServer)
            counters.Add(ExchangeCounter.RegressedVisits, 1);
    }

    public void CountNotFound(CounterCell counters, UrlHistory urls, string backend)
    {
        counters.Add(ExchangeCounter.NotFoundVisits, 1);
        if (!IsAsset && urls.HasWorked(Url) && (urls.OnFailure(Url, backend) || IsHomePage))
            counters.Add(ExchangeCounter.GoneVisits, 1);
    }

    /// <summary>Counts a client that has left without a response.</summary>
    public void CountAbandonment(CounterCell counters, UrlHistory urls, long milliseconds, long now)
    {
        counters.Add(ExchangeCounter.AbandonedVisits, 1);
        if (!urls.Paths.ShouldBePrompt(Path, now))
            return;
        CountLoss(counters, urls, hasWorked: true);

        // A long poll may once have responded at once, but it has only one path.
        if (milliseconds <= PathHistory.MaxPromptMilliseconds || (!IsHomePage && counters.Read(ExchangeCounter.HungPath) == Path))
            return;
        counters.Set(ExchangeCounter.HungPath, Path);
        counters.Add(ExchangeCounter.HungVisits, 1);
    }

    private void CountLoss(CounterCell counters, UrlHistory urls, bool hasWorked)
    {
        var isNew = urls.Paths.OnFailure(Path);
        counters.Add(ExchangeCounter.NewFailures, isNew ? 1 : 0);
        counters.Add(ExchangeCounter.LostVisits, hasWorked ? 1 : 0);
        counters.Add(ExchangeCounter.BrokenPaths, hasWorked && isNew ? 1 : 0);
    }
}
