using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Raises a problem while the requests to a backend fail on this node, or the connections of a frontend in mode tcp reach no server. One
/// per process. Only the admin actor uses it.
/// </summary>
public sealed class RequestMonitor(IProbeFactory probes, TimeProvider time)
{
    private const int MaxServersPerProbe = 3;

    private readonly long _started = time.GetTimestamp();
    private readonly ProbeQueue _probes = new(probes, time);
    private readonly CheckProblems _checks = new(time);
    private readonly PortProblems _ports = new(probes, time);
    private readonly ProxyProblems _proxies = new();
    private long _origin;
    private Dictionary<string, RequestWindow> _frontends = [];
    private Dictionary<string, BackendStatus> _backends = [];

    public RecoveryWatch Recoveries { get; } = new() { Downtimes = new(time) };

    public SuspectServers Suspects { get; } = new(time);

    /// <summary>By frontend name.</summary>
    public ImmutableDictionary<string, SuccessTrend> Trends => _frontends.ToImmutableDictionary(each => each.Key, each => each.Value.Trend);

    internal SiteMonitors Monitors { get; } = new(time);

    private long Now => (long)Math.Round(time.GetElapsedTime(_started).TotalSeconds);

    /// <summary>Continues the outages of an earlier process. Call it before the actors start.</summary>
    public void Resume(IReadOnlyCollection<Incident> stored)
    {
        Recoveries.Resume(stored);
        Monitors.Resume(stored);
    }

    /// <param name="health">This node's backends, by name.</param>
    public void Update(
        NodeConfiguration settings,
        DataPlaneCounters counters,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> health,
        NodeProblems problems)
    {
        var unreadable = problems.UnreadableFolders.ToHashSet();
        var now = Now;
        FollowWallClock(now);
        var map = ServiceMap.Of(settings);
        Monitors.Update(settings, health, IsEmpty, now);
        Monitors.OnCounters(map, counters);
        Monitors.Report(problems, _origin);
        Monitors.ReportLoops(map, problems);
        _checks.Update(settings, health, problems, now);
        _ports.Update(settings, health, problems, now);
        _proxies.Update(map, counters, problems, now);
        var serving = counters.Backends.Where(read => _backends.GetValueOrDefault(read.Backend)?.HasNewPages(read.Exchanges) == true)
            .Select(read => map.PoolOf(read.Backend)).ToHashSet();
        _backends = (from backend in settings.Backends
                     where backend.NeedsServers || backend.Http.Folder is not null || map.LoginsOf(backend.Name).Any()
                     where !IsEmpty(backend.Name) && !map.LoginsOf(backend.Name).Any(IsEmpty) && !FailsMonitor(backend.Name)
                     join read in counters.Backends on backend.Name equals read.Backend
                     let servesPages = serving.Contains(map.PoolOf(backend.Name))
                     select (backend.Name, AddReading(backend, read.Exchanges, servesPages, now, settings.Alerts.Delay))).ToDictionary();
        _frontends = (from frontend in settings.Frontends
                      where !IsEmpty(frontend.Backend)
                      join read in counters.Frontends on frontend.Name equals read.Frontend
                      select (frontend.Name, AddReading(frontend, read))).ToDictionary();

        ShareRecoveries(map);
        Probe(map, health, now);
        var failing = ListBackends(map, (status, isMonitored) => isMonitored ? null : status.Outage);
        // Without a default backend, a frontend refuses every unknown name by design.
        foreach (var frontend in settings.Frontends.Where(each => _backends.ContainsKey(each.Backend) && !PlacesUsers(each.Backend)))
        {
            if (_frontends.GetValueOrDefault(frontend.Name) is { IsFailing: true } window && !frontend.ServedBackends().Any(IsEmpty))
            {
                var share = new FailureShare((int)window.FailedPercent, 0);
                failing[RequestProblems.SubjectOfFrontend(frontend.Name)] = ($"frontend {frontend.Name}", share);
            }
        }

        Report(ProblemKind.FailedRequests, ProblemSeverity.Bad, failing, problems);
        Report(ProblemKind.OnlyErrors, ProblemSeverity.Warning, ListBackends(map, FindWarning), problems);

        // A missing server or folder is a fault of its own, and its failures must not count once it has ended.
        bool IsEmpty(string backend) => health.GetValueOrDefault(backend)?.Failed == true || unreadable.Contains(backend);

        // A refused mail user says nothing about the users of the other servers, so the checks decide.
        bool PlacesUsers(string backend) =>
            map.FindBackend(backend) is { Balance: BalanceAlgorithm.User } routed && routed.Servers.All(routed.IsChecked);

        // Beside a shared timeout, only the visitors can stop a rollout.
        bool FailsMonitor(string backend) => MonitorOf(map, backend) is { IsDown: true, SharesTimeout: false };
    }

    /// <summary>Discards the history of backends whose past requests no longer say anything about the next ones.</summary>
    public void Forget(IEnumerable<string> backends)
    {
        foreach (var backend in backends)
            _backends.Remove(backend);
    }

    /// <summary>Notes the paths of the worker's latest failures.</summary>
    public void AddFailures(IEnumerable<FailureCount> failures)
    {
        foreach (var failure in failures.Where(each => each.Request.Length > 0))
            _backends.GetValueOrDefault(failure.Kind.Backend)?.WorstPath.Add(failure.Request, Now);
    }

    /// <summary>Names a backend in a sentence.</summary>
    internal static string Describe(ServiceMap map, string backend) =>
        map.SiteOf(backend) is null ? $"backend {backend}" : map.TitleOf(backend);

    /// <summary>Returns the servers in this condition that would get the visitors.</summary>
    internal static IEnumerable<ServerSettings> SelectServers(
        ServiceMap map, HealthMessages.BackendChanged? backend, ServerCondition condition)
    {
        if (backend is null)
            return [];
        var servers = backend.Servers.Where(server => server.Condition == condition)
            .Select(server => map.FindServer(backend.Backend, server.Server)).OfType<ServerSettings>().ToList();
        var usesBackups = servers.TrueForAll(server => server.Backup);
        return servers.Where(server => server.Backup == usesBackups);
    }

    /// <inheritdoc cref="StatusMessages.ServiceReport.FailingVisits"/>
    internal ImmutableArray<string> ListFailingVisits() => [.. _backends.Where(each => each.Value.StopsRollout).Select(each => each.Key)];

    // With a monitor, even the loss of all visitors only warns.
    private static FailureShare? FindWarning(BackendStatus status, bool isMonitored)
    {
        if (status.Outage is not { } outage)
            return status.Warning;
        return isMonitored ? status.Warning ?? new(outage.Percent, outage.Status) : null;
    }

    private static void Report(
        ProblemKind kind, ProblemSeverity severity, Dictionary<string, (string Title, FailureShare Share)> failures, NodeProblems problems)
    {
        problems.Clear(kind, subject => !failures.ContainsKey(subject));
        foreach (var (subject, (title, share)) in failures)
        {
            var text = $"{share.Percent}% of the recent requests to {title} failed. See haactors errors.";
            problems.Raise(kind, subject, text, severity, share: share);
        }
    }

    private SiteMonitor? MonitorOf(ServiceMap map, string backend) =>
        map.MonitorOf(backend) is { } name ? Monitors.Find(name) : null;

    // The times in a report must not change with each reading, but only when the clock is set.
    private void FollowWallClock(long now)
    {
        var origin = 1000 * (time.GetUtcNow().ToUnixTimeSeconds() - now);
        if (Math.Abs(origin - _origin) > 2000)
            _origin = origin;
    }

    private void Probe(ServiceMap map, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health, long now)
    {
        var unconfirmed = Recoveries.Unconfirmed.ToDictionary(failure => failure.Backend, failure => failure.Share ?? new(100, 0));
        List<DueProbe> due = [];
        foreach (var (name, status) in _backends)
        {
            var probe = status.Probe;
            var isAwaited = (probe.Inherited = unconfirmed.GetValueOrDefault(name))?.Probe is not null;
            probe.WasFailing = map.EntriesOf(name).Any(entry => Recoveries.Warned.Contains(entry.Name));
            var hasPassed = status.Probed == ProbeEvent.Recovered || (status.Probed == ProbeEvent.Passed && isAwaited);
            if (hasPassed || (probe.HasServedPage && probe.Inherited is not null))
                Recoveries.OnSuccess(name);
            if (status.Probed == ProbeEvent.Failed && probe.IsReliable && isAwaited)
                Recoveries.Downtimes?.OnProbeFailed(name);
            var backend = map.FindBackend(name)!;
            if (probe.FindDue(backend, hasFinding: (status.Outage ?? status.Warning) is not null, now) is not { } next)
                continue;
            var servers = next.SeeksPage && backend is { NeedsServers: false, Http.Folder: not null }
                ? SiteMonitors.ListTargets(backend, null, map)
                : SelectServers(map, health.GetValueOrDefault(name), ServerCondition.Usable);
            due.Add(next with { Servers = [.. servers.Take(MaxServersPerProbe)] });
        }

        var suspects = Suspects.ListDueProbes(map, now).ToList();
        due.AddRange(suspects);
        if (due.Count > 0 || Monitors.Due.Any())
            _probes.Start(due, Monitors.Due, map, now);
        foreach (var suspect in suspects.Where(each => map.IsMonitored(each.Backend.Name)))
            Monitors.ShareRequest(map.MonitorOf(suspect.Backend.Name)!, suspect);
    }

    private void ShareRecoveries(ServiceMap map)
    {
        var siblings = _backends.Where(each => each.Value.HasRecovered).SelectMany(each => map.FindBackend(each.Key)!.Servers)
            .Select(server => server.Address).Distinct().SelectMany(map.ServersAt);
        foreach (var (backend, _) in siblings)
            _backends.GetValueOrDefault(backend)?.ExpectRecovery();
    }

    private Dictionary<string, (string Title, FailureShare Share)> ListBackends(
        ServiceMap map, Func<BackendStatus, bool, FailureShare?> findShare) =>
        (from each in _backends
         let share = findShare(each.Value, map.IsMonitored(each.Key))
         where share is not null && MonitorOf(map, each.Key)?.IsDown != true
         select (RequestProblems.SubjectOfBackend(each.Key), (Describe(map, each.Key), share))).ToDictionary();

    private BackendStatus AddReading(BackendSettings backend, ExchangeCounters read, bool servesPages, long now, TimeSpan delay)
    {
        if (!_backends.TryGetValue(backend.Name, out var history) || !history.IsContinuedBy(read))
            history = new BackendStatus(read, backend);
        history.Add(read, servesPages, now, (long)delay.TotalSeconds, _origin);
        return history;
    }

    private RequestWindow AddReading(FrontendSettings frontend, FrontendCounters read)
    {
        // URLs that have never worked are left out, so that a scanner does not change the trend.
        var successes = read.Answers[0] + read.Answers[1] + read.Answers[2];
        RequestCounts counts = frontend.Http is null
            ? new(read.Total, read.Total - read.Refused, read.Refused)
            : new(successes + read.Regressions, successes, 0);
        var window = _frontends.GetValueOrDefault(frontend.Name) ?? new RequestWindow(counts);
        window.Add(counts);
        return window;
    }
}
