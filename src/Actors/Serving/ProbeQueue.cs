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

    /// <summary>True if visitors get only 404. The probe then requests the home page, and fails with that status too.</summary>
    public bool SeeksPage { get; init; }
}

/// <summary>
/// Starts status probes and monitors: one at a time for each server address, the longest waiting first. A monitor whose visitors fail may
/// jump the queue, but only every other time, so that no other site starves. Times are in seconds.
/// </summary>
internal sealed class ProbeQueue(IProbeFactory probes, TimeProvider time)
{
    // Repeated probes occupy about a fifth of one worker at most.
    private const int IntervalPerCost = 5, MaxIntervalSeconds = 120;
    private const int RetentionSeconds = 600;

    private readonly Dictionary<string, Latest> _latest = [];

    // A site with several servers keeps its turn on each, until all are free.
    private readonly HashSet<string> _reserved = [];

    // The addresses whose queue a monitor has jumped since their last regular turn.
    private readonly HashSet<string> _jumped = [];

    /// <summary>One slow response is usually the end of a stall, so it takes two to lengthen the interval.</summary>
    public static long GetInterval(double cost, double previousCost) =>
        (long)Math.Ceiling(Math.Min(IntervalPerCost * Math.Min(cost, previousCost), MaxIntervalSeconds));

    public void Start(IEnumerable<DueProbe> due, IEnumerable<MonitorSeries> monitors, ServiceMap map, long now)
    {
        foreach (var (address, (run, _, _)) in _latest)
        {
            if (run.Outcome is null || now - run.StartedAt <= RetentionSeconds)
                continue;
            _latest.Remove(address);
            _jumped.Remove(address);
        }

        var waiting = due.Where(each => each is { Backend.UsesStatusProbe: true, Servers.Count: > 0 }).ToList();
        var series = monitors.ToList();
        var turns = waiting.ConvertAll(each => new Turn(each.IsUrgent, each.Series.StartedAt, false, () => StartProbe(each, map, now)));
        foreach (var each in series)
        {
            var jumps = each.WantsNextTurn(now) && !each.IsUrgent && !_jumped.Contains(each.Server.Address) && IsQueued(each);
            turns.Add(new(each.IsUrgent, each.Turn, jumps, () => StartMonitor(each, jumps, map, now)));
        }

        // Redirects and changed sites stay ahead of a monitor that jumps.
        var ordered = turns.OrderByDescending(each => each.IsUrgent).ThenBy(each => Math.Min(each.LastStartedAt, MonitorSeries.FirstTurn))
            .ThenByDescending(each => each.Jumps).ThenBy(each => each.LastStartedAt);
        _reserved.Clear();
        foreach (var turn in ordered)
            turn.StartIfFree();

        bool IsQueued(MonitorSeries own) =>
            series.Exists(other => other != own && other.Turn <= own.Turn && other.Server.Address == own.Server.Address)
            || waiting.Exists(other => other.Series.StartedAt <= own.Turn && other.Servers.Exists(at => at.Address == own.Server.Address));
    }

    private void StartProbe(DueProbe next, ServiceMap map, long now)
    {
        var servers = next.Servers.DistinctBy(server => server.Address).Where(server => RunOf(server)?.IsOverdue(now) != true).ToList();
        if (servers.Count == 0 && next.SharesTimeout)
            next.Series.ShareTimeout();
        else if (servers.Count == 0 && next.HasLostHomePage)
            next.Series.AdoptVisitorsFailure();
        if (servers.Count > 0 && servers.TrueForAll(server => !_reserved.Contains(server.Address) && IsFree(server, next.IsUrgent, now)))
            next.Series.Start(servers.ConvertAll(SendTo), now, next.SeeksPage);
        _reserved.UnionWith(servers.Select(server => server.Address));

        ProbeRun SendTo(ServerSettings server)
        {
            var kind = next.IsUrgent ? RequestKind.Priority : RequestKind.Regular;
            return Send(next.Backend.Name, PageChecks.Create(map, next.Backend, server, next.SeeksPage), server, now, kind);
        }
    }

    // An urgent monitor is next in turn, but does not shorten the server's interval.
    private void StartMonitor(MonitorSeries next, bool jumps, ServiceMap map, long now)
    {
        var server = next.Server;
        next.OnQueued(RunOf(server), now);
        if (!_reserved.Add(server.Address) || !IsFree(server, isUrgent: false, now))
            return;
        var kind = next switch
        {
            { IsFollowing: true } => RequestKind.Redirected,
            { IsUrgent: true } or { Turn: < MonitorSeries.FirstTurn } => RequestKind.Priority,
            _ => jumps ? RequestKind.Jumping : RequestKind.Regular,
        };
        next.Start(Send(next.Next.Route.Backend, PageChecks.Create(map, next.Next, server), server, now, kind));
    }

    private ProbeRun? RunOf(ServerSettings server) => _latest.GetValueOrDefault(server.Address)?.Run;

    private bool IsFree(ServerSettings server, bool isUrgent, long now) => !_latest.TryGetValue(server.Address, out var last)
        || last.Run.IsAbandoned(now)
        || (last.Run.Outcome is not null && (isUrgent || now - last.Run.StartedAt >= GetInterval(last.Run.Cost, last.PreviousCost)));

    private ProbeRun Send(string backend, CheckSettings check, ServerSettings server, long now, RequestKind kind)
    {
        var run = new ProbeRun(probes.Create(backend, check, server), now, time);
        var last = _latest.GetValueOrDefault(server.Address);
        var slowest = Math.Max(last?.CarriedCost ?? 0, last?.Run.Cost ?? 0);
        _latest[server.Address] = kind switch
        {
            RequestKind.Redirected => new(run, last?.PreviousCost ?? 0, slowest),
            RequestKind.Jumping => new(run, slowest, slowest),
            _ => new(run, slowest, 0),
        };
        if (kind == RequestKind.Jumping)
            _jumped.Add(server.Address);
        else if (kind == RequestKind.Regular)
            _jumped.Remove(server.Address);
        return run;
    }

    private enum RequestKind
    {
        Regular,

        /// <summary>It is urgent, or its site has changed.</summary>
        Priority,
        Jumping,
        Redirected,
    }

    /// <summary>
    /// An address's last request. Between two slow pages, neither a fast redirect nor a fast site that jumps the queue may hide that the
    /// server is slow.
    /// </summary>
    /// <param name="PreviousCost">That of the slowest request of the previous probe or visit.</param>
    /// <param name="CarriedCost">That of the slowest redirect that has led to the request, or of the visit before a jump.</param>
    private sealed record Latest(ProbeRun Run, double PreviousCost, double CarriedCost);

    private sealed record Turn(bool IsUrgent, long LastStartedAt, bool Jumps, Action StartIfFree);
}
