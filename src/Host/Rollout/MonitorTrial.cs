using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Host.Rollout;

/// <summary>A site's monitor on this node.</summary>
internal sealed record WatchedMonitor(MonitorReading Reading)
{
    public bool IsSilenced { get; init; }

    /// <summary>True if the requests of its visitors fail, which stops a rollout unless the site is silenced.</summary>
    public bool FailsVisitors { get; init; }
}

/// <summary>What a node's monitors say about a change. The property names are part of the JSON wire format.</summary>
/// <param name="Suspected">The sites whose outstanding requests may still confirm a failure that stops the rollout.</param>
/// <param name="Failures">Describes the failures, by site.</param>
/// <param name="Unreached">Lists the changed sites without a result, except new ones.</param>
internal sealed record MonitorReport(string[] Suspected, Dictionary<string, string> Failures, string Unreached, int UnreachedCount)
{
    /// <summary>How many sites have failed, including those that <see cref="Failures"/> omits.</summary>
    public int FailureCount { get; init; }

    /// <summary>How many sites could stop the rollout, but have not had their turn.</summary>
    public int WaitingCount { get; init; }

    /// <summary>True if a monitor has failed, but may not stop the rollout because the change revokes access.</summary>
    public bool IsExcusedByRevocation { get; init; }
}

/// <summary>Judges the monitors of the sites that a rollout has changed on this node. Pure.</summary>
internal sealed class MonitorTrial
{
    // Keeps a response within a cluster message.
    private const int MaxNames = 50, MaxUnreached = 200, MaxFailures = 10;

    private readonly HashSet<string> _guarded;
    private readonly HashSet<string> _excused = [];

    // A rollback would repair none of them.
    private readonly HashSet<string> _added;

    /// <param name="passing">The sites whose monitor passed before the change.</param>
    public MonitorTrial(NodeConfiguration previous, NodeConfiguration next, HashSet<string> passing)
    {
        var sites = ChangedSites.ListMonitored(previous, next);
        var before = ServiceMap.Of(previous).Monitors.ToDictionary(each => each.Name, each => each.Site.Monitor);
        Changed = [.. sites.Select(site => site.Name)];
        _added = [.. Changed.Except(before.Keys).Except(previous.Sites.Select(site => site.Name))];
        _guarded = [.. sites.Where(site => IsSame(before.GetValueOrDefault(site.Name), site.Site.Monitor!)).Select(site => site.Name)];
        _guarded.IntersectWith(passing);

        // A monitor has no login, which the application may now need. And a rollback must not admit a client again.
        if (_guarded.Count > 0 && new Revocations(previous, next).Exist())
            (_guarded, _excused) = ([], _guarded);
    }

    public HashSet<string> Changed { get; }

    /// <summary>Names what a planned outage of a site needs.</summary>
    /// <param name="site">Or the title of one of its routes.</param>
    public static string Advise(string site) =>
        $"If that is planned, first run haactors alerts silence {site.Split('/', '@')[0]} --for 1h, or add --watch no.";

    /// <summary>Returns the sites whose failure stops the rollout.</summary>
    public List<string> ListBroken(IReadOnlyDictionary<string, WatchedMonitor> monitors) =>
        ListGuarded(monitors, reading => reading is { Progress: MonitorProgress.Failed, HasServerError: true });

    /// <summary>Returns the sites whose failure would stop the rollout, but whose monitor has sent no request yet.</summary>
    public List<string> ListWaiting(IReadOnlyDictionary<string, WatchedMonitor> monitors) =>
        ListGuarded(monitors, reading => reading.Progress == MonitorProgress.Waiting);

    public MonitorReport Report(IReadOnlyDictionary<string, WatchedMonitor> monitors)
    {
        var suspected = ListGuarded(
            monitors, reading => reading is { Progress: MonitorProgress.Pending } and ({ Failure: "" } or { HasServerError: true }));
        var readings = monitors.Where(each => Changed.Contains(each.Key)).Select(each => (Site: each.Key, each.Value.Reading)).ToList();
        var failed = readings.FindAll(each => each.Reading.Failure.Length > 0);
        var unreached = readings.Where(each => each.Reading is { Progress: < MonitorProgress.Passed, Failure: "" })
            .Select(each => each.Site).Except(_added).ToList();
        var failures = failed.Take(MaxFailures).ToDictionary(each => each.Site, each => each.Reading.Failure);
        return new([.. suspected.Take(MaxNames)], failures, NameList.Format(unreached, MaxUnreached), unreached.Count)
        {
            FailureCount = failed.Count,
            WaitingCount = ListWaiting(monitors).Count,
            IsExcusedByRevocation = failed.Exists(each => _excused.Contains(each.Site) && each.Reading.HasServerError),
        };
    }

    private static bool IsSame(MonitorSettings? before, MonitorSettings after) => before is not null
        && (before.Url, before.Timeout, before.ExpectedText) == (after.Url, after.Timeout, after.ExpectedText)
        && before.FollowsRedirects == after.FollowsRedirects && before.Statuses.SequenceEqual(after.Statuses);

    private List<string> ListGuarded(IReadOnlyDictionary<string, WatchedMonitor> monitors, Func<MonitorReading, bool> matches) =>
    [
        .. from each in monitors
           where _guarded.Contains(each.Key) && !each.Value.IsSilenced && matches(each.Value.Reading)
           select each.Key,
    ];
}
