using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Raises a problem while the requests to a backend fail on this node, or the connections of a frontend in mode tcp reach no server. One
/// per process. Only the admin actor uses it.
/// </summary>
public sealed class RequestMonitor
{
    private Dictionary<string, RequestWindow> _frontends = [];
    private Dictionary<string, VisitHistory> _backends = [];

    public RecoveryWatch Recoveries { get; } = new();

    /// <summary>By frontend name.</summary>
    public ImmutableDictionary<string, SuccessTrend> Trends => _frontends.ToImmutableDictionary(each => each.Key, each => each.Value.Trend);

    /// <param name="isEmpty">
    /// Whether a backend has no usable server or folder. That is a fault of its own, and its failures must not count once it has ended.
    /// </param>
    public void Update(NodeConfiguration settings, DataPlaneCounters counters, Func<string, bool> isEmpty, NodeProblems problems)
    {
        var map = ServiceMap.Of(settings);
        _backends = (from backend in settings.Backends
                     where backend.NeedsServers || backend.Http.Folder is not null || map.LoginsOf(backend.Name).Any()
                     where !isEmpty(backend.Name) && !map.LoginsOf(backend.Name).Any(isEmpty)
                     join read in counters.Backends on backend.Name equals read.Backend
                     select (backend.Name, AddReading(read))).ToDictionary();
        _frontends = (from frontend in settings.Frontends
                      where !isEmpty(frontend.Backend)
                      join read in counters.Frontends on frontend.Name equals read.Frontend
                      select (frontend.Name, AddReading(frontend, read))).ToDictionary();

        ShareRecoveries(map);
        var failing = ListBackends(VisitVerdict.Failing, map);
        // Without a default backend, a frontend refuses every unknown name by design.
        foreach (var frontend in settings.Frontends.Where(frontend => _backends.ContainsKey(frontend.Backend)))
        {
            if (_frontends.GetValueOrDefault(frontend.Name) is { IsFailing: true } window && !frontend.ServedBackends().Any(isEmpty))
            {
                var share = new FailureShare((int)window.FailedPercent, 0);
                failing[RequestProblems.SubjectOfFrontend(frontend.Name)] = ($"frontend {frontend.Name}", share);
            }
        }

        Report(ServiceProblems.FailedRequests, ProblemSeverity.Bad, failing, problems);
        Report(ServiceProblems.OnlyErrors, ProblemSeverity.Warning, ListBackends(VisitVerdict.Doubtful, map), problems);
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
        string kind, ProblemSeverity severity, Dictionary<string, (string Title, FailureShare Share)> failures, NodeProblems problems)
    {
        problems.Clear(kind, subject => !failures.ContainsKey(subject));
        foreach (var (subject, (title, share)) in failures)
        {
            var text = $"{share.Percent}% of the recent requests to {title} failed. See haactors errors.";
            problems.Raise(kind, subject, text, severity, share: share);
        }
    }

    private void ShareRecoveries(ServiceMap map)
    {
        var siblings = _backends.Where(each => each.Value.HasJustRecovered).SelectMany(each => map.FindBackend(each.Key)!.Servers)
            .Select(server => server.Address).Distinct().SelectMany(map.ServersAt);
        foreach (var (backend, _) in siblings)
            _backends.GetValueOrDefault(backend)?.ExpectRecovery();
    }

    private Dictionary<string, (string Title, FailureShare Share)> ListBackends(VisitVerdict verdict, ServiceMap map) =>
        _backends.Where(each => each.Value.Verdict == verdict)
            .ToDictionary(each => RequestProblems.SubjectOfBackend(each.Key), each => (Describe(map, each.Key), each.Value.Share));

    private VisitHistory AddReading(BackendCounters read)
    {
        var history = _backends.GetValueOrDefault(read.Backend) ?? new VisitHistory(read.Exchanges);
        history.Add(read.Exchanges);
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
