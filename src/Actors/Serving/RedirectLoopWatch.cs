using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>
/// Finds a monitor that had reached a page, and now ends in a redirect loop. A loop passes, because it may work for a browser: some sites
/// redirect until they get their cookie, or to a scheme that only a CDN serves. It warns only if neither explains it.
/// </summary>
/// <param name="isResumed">True if an earlier process has left the warning open.</param>
internal sealed class RedirectLoopWatch(bool isResumed)
{
    private bool _hasReachedPage = isResumed;
    private RequestUrl? _url;

    public bool IsFound { get; private set; } = isResumed;

    /// <param name="url">That of the monitor.</param>
    public void Update(RequestUrl url, List<MonitorSeries> series)
    {
        if ((_url ?? url) != url)
            _hasReachedPage = IsFound = false;
        _url = url;
        _hasReachedPage |= series.Exists(each => each.LastPass == VisitEnd.Page);
        if (series.Exists(each => each.LastPass is not null))
            IsFound = _hasReachedPage && series.Exists(each => each.LastPass == VisitEnd.LoopWithoutCookie);
    }
}
