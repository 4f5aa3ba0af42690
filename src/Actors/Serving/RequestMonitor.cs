using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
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
    // A server behind hundreds of sites must not get a probe for each at once.
    private const int MaxProbesPerReading = 10;
    private const int MaxServersPerProbe = 3;

    private readonly long _started = time.GetTimestamp();
    private Dictionary<string, RequestWindow> _frontends = [];
    private Dictionary<string, VisitHistory> _backends = [];

    public RecoveryWatch Recoveries { get; } = new();

    public SuspectServers Suspects { get; } = new(probes, time);

    /// <summary>By frontend name.</summary>
    public ImmutableDictionary<string, SuccessTrend> Trends => _frontends.ToImmutableDictionary(each => each.Key, each => each.Value.Trend);

    private long Now => (long)Math.Round(time.GetElapsedTime(_started).TotalSeconds);

    /// <param name="health">This node's backends, by name.</param>
    public void Update(
        NodeConfiguration settings,
        DataPlaneCounters counters,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> health,
        NodeProblems problems)
    {
        var unreadable = problems.UnreadableFolders.ToHashSet();
        var now = Now;
        var map = ServiceMap.Of(settings);
        _backends = (from backend in settings.Backends
                     where backend.NeedsServers || backend.Http.Folder is not null || map.LoginsOf(backend.Name).Any()
                     where !IsEmpty(backend.Name) && !map.LoginsOf(backend.Name).Any(IsEmpty)
                     join read in counters.Backends on backend.Name equals read.Backend
                     select (backend.Name, AddReading(backend, read.Exchanges, now, settings.Alerts.Delay))).ToDictionary();
        _frontends = (from frontend in settings.Frontends
                      where !IsEmpty(frontend.Backend)
                      join read in counters.Frontends on frontend.Name equals read.Frontend
                      select (frontend.Name, AddReading(frontend, read))).ToDictionary();

        ShareRecoveries(map);
        Probe(map, health, now);
        var failing = ListBackends(RequestVerdict.Failing, map);
        // Without a default backend, a frontend refuses every unknown name by design.
        foreach (var frontend in settings.Frontends.Where(frontend => _backends.ContainsKey(frontend.Backend)))
        {
            if (_frontends.GetValueOrDefault(frontend.Name) is { IsFailing: true } window && !frontend.ServedBackends().Any(IsEmpty))
            {
                var share = new FailureShare((int)window.FailedPercent, 0);
                failing[RequestProblems.SubjectOfFrontend(frontend.Name)] = ($"frontend {frontend.Name}", share);
            }
        }

        Report(ProblemKind.FailedRequests, ProblemSeverity.Bad, failing, problems);
        Report(ProblemKind.OnlyErrors, ProblemSeverity.Warning, ListBackends(RequestVerdict.Doubtful, map), problems);

        // A missing server or folder is a fault of its own, and its failures must not count once it has ended.
        bool IsEmpty(string backend) => health.GetValueOrDefault(backend)?.Failed == true || unreadable.Contains(backend);
    }

    /// <summary>Discards the history of backends whose past requests no longer say anything about the next ones.</summary>
    public void Forget(IEnumerable<string> backends)
    {
        foreach (var backend in backends)
            _backends.Remove(backend);
    }

    /// <summary>Names a backend in a sentence.</summary>
    internal static string Describe(ServiceMap map, string backend) =>
        map.SiteOf(backend) is null ? $"backend {backend}" : map.TitleOf(backend);

    // The text is for the nodes of release 0.5.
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

    private void Probe(ServiceMap map, IReadOnlyDictionary<string, HealthMessages.BackendChanged> health, long now)
    {
        var awaited = Recoveries.ListAwaitingProbe();
        List<(BackendSettings Backend, ProbeSeries Series)> due = [];
        foreach (var (name, history) in _backends)
        {
            var series = history.Judge.Probes;
            if (series.HasJustRecovered || (series.HasJustPassed && awaited.Contains(name)))
                Recoveries.OnProbePassed(name);
            var isWanted = history.Judge.WantsProbe || awaited.Contains(name);
            if (isWanted && series.MayStart(now) && map.FindBackend(name) is { NeedsServers: true } backend)
                due.Add((backend, series));
        }

        foreach (var (backend, series) in due.OrderBy(each => each.Series.EndedAt).Take(MaxProbesPerReading))
        {
            var servers = SelectServers(map, health.GetValueOrDefault(backend.Name));
            series.Start(servers.Select(server => probes.Create(backend.Name, PageChecks.Create(map, backend, server), server)), now);
        }
    }

    /// <summary>Returns some of the servers that get the visitors.</summary>
    private static IEnumerable<ServerSettings> SelectServers(ServiceMap map, HealthMessages.BackendChanged? backend)
    {
        if (backend is null)
            return [];
        var usable = backend.Servers.Where(server => server.Condition == ServerCondition.Usable)
            .Select(server => map.FindServer(backend.Backend, server.Server)).OfType<ServerSettings>().ToList();
        var usesBackups = usable.TrueForAll(server => server.Backup);
        return usable.Where(server => server.Backup == usesBackups).Take(MaxServersPerProbe);
    }

    private void ShareRecoveries(ServiceMap map)
    {
        var siblings = _backends.Where(each => each.Value.HasJustRecovered).SelectMany(each => map.FindBackend(each.Key)!.Servers)
            .Select(server => server.Address).Distinct().SelectMany(map.ServersAt);
        foreach (var (backend, _) in siblings)
            _backends.GetValueOrDefault(backend)?.ExpectRecovery();
    }

    private Dictionary<string, (string Title, FailureShare Share)> ListBackends(RequestVerdict verdict, ServiceMap map) =>
        _backends.Where(each => each.Value.Verdict == verdict)
            .ToDictionary(each => RequestProblems.SubjectOfBackend(each.Key), each => (Describe(map, each.Key), each.Value.Share));

    private VisitHistory AddReading(BackendSettings backend, ExchangeCounters read, long now, TimeSpan delay)
    {
        if (!_backends.TryGetValue(backend.Name, out var history) || !history.IsContinuedBy(read))
            history = new VisitHistory(read, PageChecks.ResemblesVisit(backend));
        history.Add(read, now, (long)delay.TotalSeconds);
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
