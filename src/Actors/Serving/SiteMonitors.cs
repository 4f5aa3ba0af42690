using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Serving;

/// <summary>
/// Runs the monitors of all sites and routes, and raises a problem for each that fails. A standby runs them too, so that it knows their
/// state when it takes over. One per process. Only the admin actor uses it. Times are in seconds.
/// </summary>
internal sealed class SiteMonitors(TimeProvider time)
{
    private readonly HashSet<string> _resumed = [];
    private readonly HashSet<string> _resumedLoops = [];
    private readonly Dictionary<string, long> _drainedAt = [];
    private Dictionary<string, SiteMonitor> _sites = [];
    private long _now;
    private long _origin;

    public IEnumerable<MonitorSeries> Due => _sites.Values.SelectMany(site => site.Series).Where(series => series.IsDue(_now));

    public SiteMonitor? Find(string site) => _sites.GetValueOrDefault(site);

    /// <summary>Returns 0 for a monitor without servers.</summary>
    public long GetEffectiveInterval(string site) => Find(site)?.Series.Max(series => (long?)series.GetEffectiveInterval(_now)) ?? 0;

    /// <inheritdoc cref="MonitorView.PassedAt"/>
    public long GetPassedAt(string site) => Find(site)?.PassedAt is { } second ? _origin + (1000 * second) : 0;

    /// <summary>When a node was last seen drained and without a VIP, in Unix milliseconds; 0 for never.</summary>
    public long GetDrainedAt(string node) => _drainedAt.GetValueOrDefault(node);

    /// <summary>A site that an earlier process has left down, or in a redirect loop, stays so until its monitor refutes that.</summary>
    public void Resume(IEnumerable<Incident> stored)
    {
        var open = stored.Where(incident => incident.IsOpen).ToList();
        _resumed.UnionWith(open.SelectMany(incident => incident.SplitSpans())
            .Where(span => span is { End: 0, AwaitsSuccess: true }).Select(span => span.Names));
        var loops = open.Where(incident => incident.Key.StartsWith(ProblemKind.RedirectLoop.GetName(), StringComparison.Ordinal));
        _resumedLoops.UnionWith(loops.SelectMany(incident => incident.ListAffected()));
    }

    /// <summary>Gives the monitors of the changed sites the next turns.</summary>
    public void OnReload(NodeConfiguration previous, NodeConfiguration next)
    {
        foreach (var site in ChangedSites.ListMonitored(previous, next))
        {
            _sites.TryAdd(site.Name, Create(site.Name));
            _sites[site.Name].OnSiteChanged();
        }
    }

    public void OnSnapshot(ClusterSnapshot snapshot)
    {
        foreach (var report in snapshot.Reports.Values.Where(report => report.Owned.IsEmpty && snapshot.IsDrainedOrStopping(report.Node)))
            _drainedAt[report.Node] = time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    /// <param name="isEmpty">True for a backend that lacks servers or its folder.</param>
    public void Update(
        NodeConfiguration settings, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health, Func<string, bool> isEmpty, long now)
    {
        var map = ServiceMap.Of(settings);
        _now = now;
        _sites = map.Monitors.ToDictionary(each => each.Name, each => Advance(each.Name, each.Site));
        _resumed.Clear();
        _resumedLoops.Clear();

        SiteMonitor Advance(string name, SiteSettings site)
        {
            var monitor = Find(name) ?? Create(name);
            var backend = map.FindBackend(site.Monitor!.Backend)!;
            if (isEmpty(backend.Name))
                monitor.Pause(now);
            else
                monitor.Update(map, site, ListTargets(backend, health.GetValueOrDefault(backend.Name), map), now);
            return monitor;
        }
    }

    public void OnCounters(ServiceMap map, DataPlaneCounters counters)
    {
        foreach (var site in counters.Backends.Where(read => map.IsMonitored(read.Backend)).GroupBy(read => map.MonitorOf(read.Backend)!))
            Find(site.Key)?.AddVisits(site, _now);
    }

    /// <summary>The problem is a warning, because only <see cref="MonitorSurvey"/> knows whether clients arrive at this node.</summary>
    /// <param name="origin">Second 0, in Unix milliseconds.</param>
    public void Report(NodeProblems problems, long origin)
    {
        _origin = origin;
        problems.Clear(ProblemKind.Monitor, site => Find(site)?.IsDown != true);
        foreach (var (site, monitor) in _sites.Where(each => each.Value.IsDown))
        {
            var share = new FailureShare(100, 0) { Probe = monitor.Failure, Period = new(origin + (1000 * monitor.DownSince!.Value), 0) };
            problems.Raise(ProblemKind.Monitor, site, $"the monitor of {site} fails: {monitor.Failure.TrimEnd('.')}.", share: share);
        }
    }

    public void ReportLoops(ServiceMap map, NodeProblems problems)
    {
        var looping = map.Monitors.Where(each => Find(each.Name)?.HasRedirectLoop == true).ToDictionary(each => each.Site.Monitor!.Backend);
        problems.Clear(ProblemKind.RedirectLoop, backend => !looping.ContainsKey(backend));
        foreach (var (backend, site) in looping)
        {
            var text = $"{site.Name} redirects its monitor in a loop, so browsers probably get no page. Check which scheme and host name "
                + "the application expects.";
            problems.Raise(ProblemKind.RedirectLoop, backend, text);
        }
    }

    /// <summary>Lets a request that the monitor has just sent stand for the probe of a suspect server.</summary>
    public void ShareRequest(string site, DueProbe probe)
    {
        var series = Find(site)?.Series.Find(each => each.Server.Address == probe.Servers[0].Address);
        if (series is { IsAtLastRequest: true, Run: { } run } && run.StartedAt == _now)
            probe.Series.Start([run], _now);
    }

    public static List<ServerSettings> ListTargets(BackendSettings backend, HealthMessages.BackendChanged? health, ServiceMap map)
    {
        // A folder takes the place of a server in the queue. No probe connects to it.
        if (!backend.NeedsServers)
            return [new ServerSettings("folder", backend.Name, 0, 100, false)];
        var servers = RequestMonitor.SelectServers(map, health, ServerCondition.Usable).ToList();
        if (servers.Count == 0 && (backend.Balancing.FailOpen || health?.UsesSlowServers == true))
            return [.. RequestMonitor.SelectServers(map, health, ServerCondition.Down)];
        if (servers is not [{ Backup: true } first, ..] || backend.Balancing.AllBackups)
            return servers;
        return servers.Min(server => server.Priority) is { } best ? servers.FindAll(server => server.Priority == best) : [first];
    }

    private SiteMonitor Create(string site) => new(_resumed.Contains(site) ? _now : null, _resumedLoops.Contains(site));
}
