using HaActors.Actors.Common;

namespace HaActors.Host.Rollout;

/// <summary>
/// The coordinator's view of the nodes' monitors during one rollout. It extends a watch twice: until each site that can stop the rollout
/// has had its turn, and then until the failures are confirmed or refuted.
/// </summary>
internal sealed class MonitorWatch(Action<string> progress)
{
    /// <summary>For each of the two extensions, and for all nodes together.</summary>
    public static readonly TimeSpan MaxExtension = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private List<(string Node, MonitorReport Report)> _reports = [];
    private TimeSpan _usedForTurns;
    private TimeSpan _usedForFailures;

    // When the wait for turns was last reported. Null outside that wait.
    private TimeSpan? _reportedAt;

    // The monitors that were suspected when the present watch would have ended, and still are. Null before that.
    private HashSet<(string Node, string Site)>? _awaited;
    private TimeSpan _lastCall;

    /// <summary>Describes the failures that have not stopped the rollout, and the sites without a result. Null if there are none.</summary>
    public string? Warning
    {
        get
        {
            var failures = from each in _reports
                           from failure in each.Report.Failures
                           group each.Node by (Site: failure.Key, Detail: failure.Value) into nodes
                           select $"Warning: the monitor of {nodes.Key.Site} fails on {NameList.Format(nodes)}: {nodes.Key.Detail}.";
            var lines = failures.ToList();
            if (_reports.Max(each => (int?)each.Report.FailureCount - each.Report.Failures.Count) is { } more && more > 0)
                lines.Add($"Warning: {more} more monitors fail; see haactors site show.");
            if (_reports.Exists(each => each.Report.IsExcusedByRevocation))
                lines.Add("The change was not rolled back, because it adds a login or revokes access. To undo it, run config rollback.");
            if (_reports.Select(each => each.Report).MinBy(report => report.UnreachedCount) is { UnreachedCount: > 0 } furthest)
            {
                lines.Add($"Warning: the watch did not reach the monitors of {furthest.Unreached}; see haactors site show, and run config "
                    + "rollback if one fails. To reach all, change fewer sites at once, or raise ha.admin.apply.watch.");
            }

            return lines.Count == 0 ? null : string.Join('\n', lines);
        }
    }

    /// <summary>A node that has not changed yet has no report.</summary>
    public void Add(IEnumerable<(string Node, RolloutResponse Response)> results) =>
        _reports = [.. results.Where(each => each.Response.Monitors is not null).Select(each => (each.Node, each.Response.Monitors!))];

    /// <summary>Call it whenever a watch would otherwise end. Returns true if it must continue.</summary>
    /// <param name="elapsed">Since the start of that watch.</param>
    /// <param name="awaitsTurns">False to skip the first extension.</param>
    public bool Extends(TimeSpan elapsed, bool awaitsTurns)
    {
        var step = elapsed - _lastCall;
        _lastCall = elapsed;
        return (awaitsTurns && _awaited is null && AwaitsTurns(elapsed, step)) || AwaitsFailures(step);
    }

    private bool AwaitsTurns(TimeSpan elapsed, TimeSpan step)
    {
        if (_reportedAt is not null)
            _usedForTurns += step;
        var count = _reports.Select(each => each.Report.WaitingCount).DefaultIfEmpty().Max();
        if (count == 0 || _usedForTurns >= MaxExtension)
        {
            _reportedAt = null;
            return false;
        }

        if (_reportedAt is null || elapsed - _reportedAt >= ProgressInterval)
        {
            progress(count == 1 ? "Waiting for the monitor of 1 more site" : $"Waiting for the monitors of {count} more sites");
            _reportedAt = elapsed;
        }

        return true;
    }

    private bool AwaitsFailures(TimeSpan step)
    {
        var suspected = _reports.SelectMany(each => each.Report.Suspected, (each, site) => (each.Node, Site: site)).ToHashSet();
        if (_awaited is not null)
        {
            suspected.IntersectWith(_awaited);
            _usedForFailures += step;
        }
        else if (suspected.Count > 0)
        {
            progress($"Waiting for the monitor of {NameList.Format(suspected.Select(each => each.Site).Distinct())}");
        }

        _awaited = suspected.Count > 0 && _usedForFailures < MaxExtension ? suspected : null;
        return _awaited is not null;
    }
}
