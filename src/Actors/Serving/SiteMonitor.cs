using HaActors.Actors.Common;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>
/// A site's monitor on this node. The site is down once the URL has failed twice in a row on all servers in service, from the first
/// failure until it passes on any. Times are in seconds.
/// </summary>
/// <param name="downSince">Not null if an earlier process has left the site down.</param>
internal sealed class SiteMonitor(long? downSince)
{
    private const int FailuresToFall = 2, MaxNames = 3;

    // An outage cannot have begun while a server that has left since still worked.
    private long _workingServerLeftAt;

    /// <summary>One for each server in service.</summary>
    public List<MonitorSeries> Series { get; private set; } = [];

    /// <summary>Null while the site is up.</summary>
    public long? DownSince { get; private set; } = downSince;

    /// <summary>True while the site lacks servers or its folder, which is an outage of its own.</summary>
    public bool IsPaused { get; private set; }

    public bool IsDown => DownSince is not null && !IsPaused;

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

    public void Pause(long now)
    {
        IsPaused = true;
        Series = [];
        if (DownSince is not null)
            DownSince = now;
    }

    public void Update(MonitorSettings settings, IEnumerable<ServerSettings> servers, long now)
    {
        IsPaused = false;
        var before = Series;
        Series = [.. servers.DistinctBy(server => server.Address).Select(server => Continue(settings, server, now))];
        if (before.Exists(series => series.FailuresInARow == 0 && !Series.Contains(series)))
            _workingServerLeftAt = now;
        foreach (var series in Series)
        {
            if (series.Collect(now))
                DownSince = null;
        }

        if (Series.Count > 0 && Series.TrueForAll(series => series.FailuresInARow >= FailuresToFall))
            DownSince ??= Math.Max(_workingServerLeftAt, Series.Max(series => series.FailingSince));
    }

    private MonitorSeries Continue(MonitorSettings settings, ServerSettings server, long now)
    {
        var address = (server.Host, server.Port);
        var series = Series.Find(each => each.Settings.Url == settings.Url && (each.Server.Host, each.Server.Port) == address)
            ?? new MonitorSeries(settings, server, now);
        series.Settings = settings;
        series.Server = server;
        return series;
    }
}
