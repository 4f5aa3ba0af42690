using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;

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

/// <summary>Starts the status probes: one at a time for each server address, and the sites in turn. Times are in seconds.</summary>
internal sealed class ProbeQueue(IProbeFactory probes, TimeProvider time)
{
    // Repeated probes occupy about a fifth of one worker at most.
    private const int IntervalPerCost = 5, MaxIntervalSeconds = 120;
    private const int RetentionSeconds = 600;

    private readonly Dictionary<string, (ProbeRun Run, double PreviousCost)> _latest = [];

    public void Start(IEnumerable<DueProbe> due, ServiceMap map, long now)
    {
        foreach (var (address, (run, _)) in _latest)
        {
            if (run.Outcome is not null && now - run.StartedAt > RetentionSeconds)
                _latest.Remove(address);
        }

        // A site with several servers keeps its turn on each, until all are free.
        HashSet<string> reserved = [];
        var allowed = due.Where(each => each is { Backend.UsesStatusProbe: true, Servers.Count: > 0 });
        foreach (var next in allowed.OrderByDescending(each => each.IsUrgent).ThenBy(each => each.Series.StartedAt))
        {
            var servers = next.Servers.DistinctBy(server => server.Address).Where(server => RunOf(server)?.IsOverdue(now) != true).ToList();
            if (servers.Count == 0 && next.SharesTimeout)
                next.Series.ShareTimeout();
            else if (servers.Count == 0 && next.HasLostHomePage)
                next.Series.AdoptVisitorsFailure();
            if (servers.Count > 0 && servers.TrueForAll(server => !reserved.Contains(server.Address) && IsFree(server, next.IsUrgent, now)))
                next.Series.Start(servers.ConvertAll(server => Send(next.Backend, server, map, now)), now);
            reserved.UnionWith(servers.Select(server => server.Address));
        }
    }

    private ProbeRun? RunOf(ServerSettings server) => _latest.GetValueOrDefault(server.Address).Run;

    // One slow response is usually the end of a stall, so it takes two to lengthen the interval.
    private bool IsFree(ServerSettings server, bool isUrgent, long now)
    {
        if (!_latest.TryGetValue(server.Address, out var latest))
            return true;
        var interval = Math.Min(IntervalPerCost * Math.Min(latest.Run.Cost, latest.PreviousCost), MaxIntervalSeconds);
        return latest.Run.Outcome is not null && (isUrgent || now - latest.Run.StartedAt >= interval);
    }

    private ProbeRun Send(BackendSettings backend, ServerSettings server, ServiceMap map, long now)
    {
        var run = new ProbeRun(probes.Create(backend.Name, PageChecks.Create(map, backend, server), server), now, time);
        _latest[server.Address] = (run, RunOf(server)?.Cost ?? 0);
        return run;
    }
}
