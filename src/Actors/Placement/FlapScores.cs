using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>
/// Detects flapping nodes and VIPs, following RFC 2439. Each unplanned change adds 1 to a score that decays with the half-life. A node or
/// VIP counts as flapping from when its score is close to the threshold until the score drops below half of the threshold. Every node keeps
/// its own scores, so a new leader does not start from zero. Owned by the planner actor.
/// </summary>
internal sealed class FlapScores(PlacementSettings settings, TimeProvider time)
{
    // A score this far below the threshold already counts as reaching it. Otherwise a quick series of changes would just miss the
    // threshold, because the score decays slightly between them.
    private const double Tolerance = 0.5;

    // A score below this value has no effect and is removed.
    private const double MinScore = 0.05;

    private readonly Dictionary<string, Score> _nodes = [];
    private readonly Dictionary<string, Score> _vips = [];

    /// <summary>The nodes that are currently flapping.</summary>
    public ImmutableHashSet<string> Nodes => FindFlapping(_nodes);

    /// <summary>The VIPs that are currently flapping.</summary>
    public ImmutableHashSet<string> Vips => FindFlapping(_vips);

    /// <summary>Applies reloaded settings. Another threshold discards the scores.</summary>
    public void Configure(PlacementSettings next)
    {
        if (next.FlapThreshold != settings.FlapThreshold)
        {
            _nodes.Clear();
            _vips.Clear();
        }

        settings = next;
    }

    /// <summary>Scores the unplanned changes between two snapshots.</summary>
    public void Observe(ClusterSnapshot before, ClusterSnapshot after)
    {
        if (settings.FlapThreshold == 0)
            return;

        foreach (var (name, node) in before.View.Nodes)
        {
            if (node.IsUp && node.Reachable && !before.IsPaused(name) && HasNewFailure(name, node, before, after))
                RecordFlap(_nodes, name);
        }

        if (ReferenceEquals(before.Reports, after.Reports))
            return;

        var owners = after.Owners();
        foreach (var (vip, owner) in before.Owners())
        {
            // A takeover is not a flap if the active plan requested it or the previous owner is stopping.
            if (owners.TryGetValue(vip, out var now) && now != owner && after.RankOf(vip, now) != 0
                && !before.IsStopping(owner) && !after.IsStopping(owner))
            {
                RecordFlap(_vips, vip);
            }
        }
    }

    /// <summary>Scores a failure that snapshots alone do not show.</summary>
    public void RecordFailure(string node)
    {
        if (settings.FlapThreshold > 0)
            RecordFlap(_nodes, node);
    }

    // A graceful leave is not a failure, nor is a restart by an operator.
    private static bool HasNewFailure(string name, NodeMember node, ClusterSnapshot before, ClusterSnapshot after)
    {
        if (!after.View.Nodes.TryGetValue(name, out var now))
            return true;

        var failed = FailedBackendsOf(before, name);
        return !now.IsLeaving
            && (now.Incarnation != node.Incarnation
                || !now.Reachable
                || FailedBackendsOf(after, name).Any(backend => !failed.Contains(backend)));
    }

    private static ImmutableArray<string> FailedBackendsOf(ClusterSnapshot snapshot, string node) =>
        snapshot.Reports.TryGetValue(node, out var report) ? report.FailedBackends : [];

    private ImmutableHashSet<string> FindFlapping(Dictionary<string, Score> scores)
    {
        foreach (var (name, score) in scores.ToList())
        {
            var value = GetDecayedValue(score);
            if (value < MinScore)
                scores.Remove(name);
            else if (score.IsFlapping && value < settings.FlapThreshold / 2.0)
                scores[name] = new Score(value, time.GetTimestamp(), false);
        }

        return [.. scores.Where(pair => pair.Value.IsFlapping).Select(pair => pair.Key)];
    }

    private void RecordFlap(Dictionary<string, Score> scores, string name)
    {
        var before = scores.GetValueOrDefault(name);
        var value = (before is null ? 0 : GetDecayedValue(before)) + 1;
        scores[name] = new Score(value, time.GetTimestamp(), before?.IsFlapping == true || value > settings.FlapThreshold - Tolerance);
    }

    private double GetDecayedValue(Score score) =>
        score.Value * Math.Pow(0.5, time.GetElapsedTime(score.At) / settings.FlapHalfLife);

    private sealed record Score(double Value, long At, bool IsFlapping);
}
