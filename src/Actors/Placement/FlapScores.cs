using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>
/// Detects flapping nodes and VIPs, following RFC 2439. Each unplanned change adds 1 to a score that decays with the half-life. A node or
/// VIP counts as flapping from when its score is close to the threshold until the score drops below half of the threshold. Every node keeps
/// its own scores and reports the result; see <see cref="FlapVotes"/>. Owned by the planner actor.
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

    public OutageDetector Outages { get; } = new(time);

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

        Outages.FindFailedPeers(before, after).ForEach(RecordOutage);
        foreach (var (name, node) in before.View.Nodes)
        {
            if (node.IsUp && node.Reachable && !after.IsStopping(name) && HasNewFailedBackend(name, before, after))
                RecordFailure(name);
        }

        if (ReferenceEquals(before.Reports, after.Reports))
            return;

        var owners = after.Owners();
        foreach (var (vip, owner) in before.Owners())
        {
            // A takeover is not a flap if the active plan requested it or the previous owner is stopping. The outage of a node counts
            // against that node alone.
            if (owners.TryGetValue(vip, out var now) && now != owner && after.RankOf(vip, now) != 0
                && !before.IsStopping(owner) && !after.IsStopping(owner) && !Outages.IsAnyRecent)
            {
                RecordFlap(_vips, vip);
            }
        }
    }

    /// <summary>Scores a failed backend or site, unless an outage explains it.</summary>
    public void RecordFailure(string node)
    {
        if (!Outages.IsAnyRecent)
            RecordOutage(node);
    }

    public void RecordOutage(string node)
    {
        if (settings.FlapThreshold > 0)
            RecordFlap(_nodes, node);
    }

    private static bool HasNewFailedBackend(string name, ClusterSnapshot before, ClusterSnapshot after) =>
        FailedBackendsOf(after, name).Except(FailedBackendsOf(before, name)).Any();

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
