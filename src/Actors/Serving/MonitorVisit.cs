using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>Where a visit that passes has ended.</summary>
internal enum VisitEnd
{
    Other,

    /// <summary>At a 2xx response.</summary>
    Page,
    LoopWithoutCookie,
}

/// <summary>A monitor's request for its URL, and those for the targets of its redirects. Times are in seconds.</summary>
internal sealed class MonitorVisit(MonitorSettings settings, long startedAt)
{
    private const int MaxRedirects = 4, MaxShownLength = 80;

    private readonly List<MonitorHop> _hops = [new(settings)];
    private readonly List<ProbeRun> _runs = [];
    private string _lastTarget = "";
    private string _unfollowed = "";
    private bool _isLoop;

    public long StartedAt => startedAt;

    /// <summary>The request that waits for its turn, or null.</summary>
    public MonitorHop? Next => _hops.ElementAtOrDefault(_runs.Count);

    public int RequestCount => _runs.Count;

    /// <inheritdoc cref="ProbeRun.Cost"/>
    public double Cost => _runs.Sum(run => run.Cost);

    public VisitEnd End => _runs[^1].Outcome?.Page switch
    {
        { Status: >= 200 and < 300 } => VisitEnd.Page,
        _ when _isLoop && !_runs.Exists(run => run.Outcome?.Page?.SetsCookie == true) => VisitEnd.LoopWithoutCookie,
        _ => VisitEnd.Other,
    };

    public void Add(ProbeRun run) => _runs.Add(run);

    /// <summary>Returns true if the latest response is a redirect that has become the next request.</summary>
    public bool TryFollow(ProbeResult outcome, ServerSettings server, MonitorRedirects redirects)
    {
        if (outcome.Page is not { Status: 301 or 302 or 303 or 307 or 308, Location: { } location } page || !(outcome.Ok || page.LacksText))
            return false;
        if (redirects.Resolve(_hops[^1], server, location) is not { } url)
            return Stop(page, "another kind of URL, not followed");
        var shown = Shorten($"{url.Scheme}://{url.Authority}{url.AbsolutePath}");
        if (redirects.Follow(url, server) is not { } next)
            return Stop(page, $"{shown}, not followed");
        _isLoop = _hops.Exists(hop => hop.Alias == next.Alias && hop.Route.Url == next.Route.Url);
        if (_isLoop)
            return Stop(page, $"{shown}, which is a loop");
        if (_hops.Count > MaxRedirects)
            return Stop(page, $"{shown}, not followed");

        // The text may be in any of the responses.
        _hops.Add(page.LacksText ? next : next with { Route = next.Route with { ExpectedText = "" } });
        _lastTarget = Shorten(next.Alias + url.AbsolutePath);
        return true;
    }

    /// <summary>Adds to the latest request's result where the redirects have led. Queries are left out, because they may vary.</summary>
    public string Describe(string result)
    {
        if (_unfollowed.Length > 0)
            return result.StartsWith("status ", StringComparison.Ordinal) ? _unfollowed : $"{result} in {_unfollowed}";
        return _runs.Count > 1 ? $"{result.TrimEnd('.')} after a redirect to {_lastTarget}" : result;
    }

    private static string Shorten(string url) => url.Length > MaxShownLength ? $"{url[..MaxShownLength]}..." : url;

    private bool Stop(PageResponse page, string target)
    {
        _unfollowed = $"status {page.Status} to {target}";
        return false;
    }
}
