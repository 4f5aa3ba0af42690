using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>
/// A site's monitor on this node. The site is down once the URL has failed twice in a row on all servers in service, from the first
/// failure until it passes on any. Times are in seconds.
/// </summary>
/// <param name="downSince">Not null if an earlier process has left the site down.</param>
internal sealed class SiteMonitor(long? downSince)
{
    private const int FailuresToFall = MonitorSeries.FailuresToFall, MaxNames = 3;

    // An outage cannot have begun while a server that has left since still worked.
    private long _workingServerLeftAt;

    private MonitorRedirects? _redirects;

    // Until the changed site has a result. Its new servers may appear only after their first check.
    private bool _isChanged;

    private long _failedVisits;

    /// <summary>One for each server in service.</summary>
    public List<MonitorSeries> Series { get; private set; } = [];

    /// <summary>Null while the site is up.</summary>
    public long? DownSince { get; private set; } = downSince;

    /// <summary>True while the site lacks servers or its folder, which is an outage of its own.</summary>
    public bool IsPaused { get; private set; }

    public bool IsDown => DownSince is not null && !IsPaused;

    /// <summary>When the last visit that has passed began, or null.</summary>
    public long? PassedAt { get; private set; }

    public string Failure => Series.Find(series => series.FailuresInARow > 0)?.Detail ?? "no success yet";

    public string DescribeResult()
    {
        if (IsPaused)
            return "paused: no server or folder";
        var failing = Series.Where(series => series.FailuresInARow > 0).Select(series => series.Server.Address).ToList();
        if (Series.Find(series => series is { FailuresInARow: 0, Detail: not null }) is not { } passed)
            return failing.Count > 0 || IsDown ? $"failed: {Failure}" : "waiting";
        return failing.Count == 0 ? $"passed: {passed.Detail}" : $"passed, except on {NameList.Format(failing, MaxNames)}: {Failure}";
    }

    /// <summary>Returns what the visits since the site's last change have shown.</summary>
    public MonitorReading Read()
    {
        var failed = Series.FindAll(series => series.CurrentFailures > 0);
        var progress = Series.Exists(series => series.IsCurrent) ? MonitorProgress.Pending : MonitorProgress.Waiting;
        if (Series.Exists(series => series.CurrentFailures == 0))
            progress = MonitorProgress.Passed;
        else if (Series.Count > 0 && Series.TrueForAll(series => series.CurrentFailures >= FailuresToFall))
            progress = MonitorProgress.Failed;
        if (failed.Count == 0)
            return new(progress);
        var servers = progress == MonitorProgress.Passed ? $" from {failed[0].Server.Address}" : "";
        return new(progress, failed[0].Detail!.TrimEnd('.') + servers, failed.TrueForAll(series => series.HasServerError));
    }

    /// <inheritdoc cref="MonitorSeries.OnSiteChanged"/>
    public void OnSiteChanged()
    {
        _isChanged = true;
        Series.ForEach(series => series.OnSiteChanged());
    }

    /// <param name="total">The counter of the site's failed visits. A reload may reset it.</param>
    public void CountFailedVisits(long total, long now)
    {
        if (total > _failedVisits)
            Series.ForEach(series => series.OnVisitorFailed(now));
        _failedVisits = total;
    }

    public void Pause(long now)
    {
        IsPaused = true;
        Series = [];
        if (DownSince is not null)
            DownSince = now;
    }

    public void Update(ServiceMap map, SiteSettings site, IEnumerable<ServerSettings> servers, long now)
    {
        if (_redirects?.Map != map)
            _redirects = new MonitorRedirects(map, site);
        IsPaused = false;
        var before = Series;
        Series = [.. servers.DistinctBy(server => server.Address).Select(server => Continue(site.Monitor!, server, now))];
        if (before.Exists(series => series.FailuresInARow == 0 && !Series.Contains(series)))
            _workingServerLeftAt = now;
        foreach (var series in Series)
        {
            if (!series.Collect(now, _redirects))
                continue;
            DownSince = null;
            PassedAt = series.PassedAt;
        }

        _isChanged = _isChanged && Read().Progress < MonitorProgress.Passed;
        if (Series.Count > 0 && Series.TrueForAll(series => series.FailuresInARow >= FailuresToFall))
            DownSince ??= Math.Max(_workingServerLeftAt, Series.Max(series => series.FailingSince));
    }

    private MonitorSeries Continue(MonitorSettings settings, ServerSettings server, long now)
    {
        var address = (server.Host, server.Port);
        var series = Series.Find(each => each.Settings.Url == settings.Url && (each.Server.Host, each.Server.Port) == address);
        if (series is null)
        {
            series = new MonitorSeries(settings, server, now);
            if (_isChanged)
                series.OnSiteChanged();
        }

        series.Settings = settings;
        series.Server = server;
        return series;
    }
}
