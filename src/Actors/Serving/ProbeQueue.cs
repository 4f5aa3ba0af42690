using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Serving;

/// <summary>A series whose next probe is due.</summary>
internal sealed record DueProbe(ProbeSeries Series, BackendSettings Backend, List<ServerSettings> Servers)
{
    /// <summary>True if an alert waits for the result.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>True if its visitors get no response either, so that a neighbour's overdue probe can stand for its own.</summary>
    public bool SharesTimeout { get; init; }

    /// <summary>True if its visitors' failed requests for the home page can stand for a probe that cannot start.</summary>
    public bool HasLostHomePage { get; init; }
}

/// <summary>Starts status probes and monitors: one at a time for each server address, in turn. Times are in seconds.</summary>
internal sealed class ProbeQueue(IProbeFactory probes, TimeProvider time)
{
    // Repeated probes occupy about a fifth of one worker at most.
    private const int IntervalPerCost = 5, MaxIntervalSeconds = 120;
    private const int RetentionSeconds = 600;

    private readonly Dictionary<string, Latest> _latest = [];

    // A site with several servers keeps its turn on each, until all are free.
    private readonly HashSet<string> _reserved = [];

    /// <summary>One slow response is usually the end of a stall, so it takes two to lengthen the interval.</summary>
    public static long GetInterval(double cost, double previousCost) =>
        (long)Math.Ceiling(Math.Min(IntervalPerCost * Math.Min(cost, previousCost), MaxIntervalSeconds));

    public void Start(IEnumerable<DueProbe> due, IEnumerable<MonitorSeries> monitors, ServiceMap map, long now)
    {
        foreach (var (address, (run, _, _)) in _latest)
        {
            if (run.Outcome is not null && now - run.StartedAt > RetentionSeconds)
                _latest.Remove(address);
        }

        var turns = due.Where(each => each is { Backend.UsesStatusProbe: true, Servers.Count: > 0 })
            .Select(each => new Turn(each.IsUrgent, each.Series.StartedAt, () => StartProbe(each, map, now)))
            .Concat(monitors.Select(each => new Turn(each.IsUrgent, each.Turn, () => StartMonitor(each, map, now))));
        _reserved.Clear();
        foreach (var turn in turns.OrderByDescending(each => each.IsUrgent).ThenBy(each => each.LastStartedAt))
            turn.StartIfFree();
    }

    private void StartProbe(DueProbe next, ServiceMap map, long now)
    {
        var servers = next.Servers.DistinctBy(server => server.Address).Where(server => RunOf(server)?.IsOverdue(now) != true).ToList();
        if (servers.Count == 0 && next.SharesTimeout)
            next.Series.ShareTimeout();
        else if (servers.Count == 0 && next.HasLostHomePage)
            next.Series.AdoptVisitorsFailure();
        if (servers.Count > 0 && servers.TrueForAll(server => !_reserved.Contains(server.Address) && IsFree(server, next.IsUrgent, now)))
            next.Series.Start(servers.ConvertAll(SendTo), now);
        _reserved.UnionWith(servers.Select(server => server.Address));

        ProbeRun SendTo(ServerSettings server) =>
            Send(next.Backend.Name, PageChecks.Create(map, next.Backend, server), server, now, isRedirected: false);
    }

    // An urgent monitor is next in turn, but does not shorten the server's interval.
    private void StartMonitor(MonitorSeries next, ServiceMap map, long now)
    {
        var server = next.Server;
        if (_reserved.Add(server.Address) && IsFree(server, isUrgent: false, now))
            next.Start(Send(next.Next.Route.Backend, PageChecks.Create(map, next.Next, server), server, now, next.IsFollowing));
    }

    private ProbeRun? RunOf(ServerSettings server) => _latest.GetValueOrDefault(server.Address)?.Run;

    private bool IsFree(ServerSettings server, bool isUrgent, long now) => !_latest.TryGetValue(server.Address, out var last)
        || last.Run.IsAbandoned(now)
        || (last.Run.Outcome is not null && (isUrgent || now - last.Run.StartedAt >= GetInterval(last.Run.Cost, last.PreviousCost)));

    private ProbeRun Send(string backend, CheckSettings check, ServerSettings server, long now, bool isRedirected)
    {
        var run = new ProbeRun(probes.Create(backend, check, server), now, time);
        var last = _latest.GetValueOrDefault(server.Address);
        var slowest = Math.Max(last?.RedirectCost ?? 0, last?.Run.Cost ?? 0);
        _latest[server.Address] = isRedirected ? new(run, last?.PreviousCost ?? 0, slowest) : new(run, slowest, 0);
        return run;
    }

    /// <summary>An address's last request. A fast redirect between two slow pages must not hide that the server is slow.</summary>
    /// <param name="PreviousCost">That of the slowest request of the previous probe or visit.</param>
    /// <param name="RedirectCost">That of the slowest redirect that has led to the request.</param>
    private sealed record Latest(ProbeRun Run, double PreviousCost, double RedirectCost);

    private sealed record Turn(bool IsUrgent, long LastStartedAt, Action StartIfFree);
}
