using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Remembers when the primary of each backend reached which log position. A replica whose link drops packets reports no lag until its own
/// timeout, typically a minute, so only this comparison reveals it. One per process. Thread-safe.
/// </summary>
internal sealed class PrimaryPositions(TimeProvider time)
{
    private const int SamplesPerMaxLag = 100;

    // By this time, every replica has noticed the loss of its primary itself.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Backend, string Server), History> _primaries = [];
    private readonly Dictionary<(string Backend, string Server), ReplicaFreshness> _replicas = [];

    // The monotonic clock continues across an upgrade in place.
    private TimeSpan Now => time.GetElapsedTime(0);

    public ReplicaFreshness[] ExportReplicas()
    {
        lock (_lock)
            return [.. _replicas.Values];
    }

    public void ImportReplicas(IEnumerable<ReplicaFreshness> replicas)
    {
        lock (_lock)
        {
            foreach (var replica in replicas)
                _replicas[(replica.Backend, replica.Server)] = replica;
        }
    }

    /// <param name="position">Null if this check found no usable position.</param>
    public void Record(string backend, string server, LogPosition? position, CheckSettings check)
    {
        lock (_lock)
        {
            var history = _primaries.GetValueOrDefault((backend, server));
            if (position is var (log, offset))
            {
                if (history is null || history.Log != log || offset < history.Samples[^1].Offset)
                    _primaries[(backend, server)] = history = new History(log, [new Sample(offset, Now)]);
                Append(history.Samples, offset, check.Probe.Role!.MaxLag);
            }

            history?.CurrentUntil = Now + (2 * check.Inter) + check.EffectiveTimeout;
            RemoveExpired();
        }
    }

    /// <summary>Returns a replica's lag, or null if that is unknown.</summary>
    public TimeSpan? MeasureLag(string backend, string server, ReplicationState replica, TimeSpan maxLag)
    {
        lock (_lock)
        {
            _primaries.Remove((backend, server));
            RemoveExpired();
            // Without its primary, a replica has no estimate or counts the idle time too. But lag grows no faster than time passes.
            var bound = Now - _replicas.GetValueOrDefault((backend, server))?.CurrentAt;
            if (replica.LagSeconds is not { } seconds)
                return bound is null ? null : CompareWithPrimary(backend, replica.Position, bound.Value);

            var reported = TimeSpan.FromSeconds(seconds);
            var lag = CompareWithPrimary(backend, replica.Position, bound < reported ? bound.Value : reported);
            _replicas[(backend, server)] = new ReplicaFreshness(backend, server, Now - lag, maxLag);
            return lag;
        }
    }

    /// <summary>Returns for how long the primary has had data that a replica lacks.</summary>
    /// <param name="reported">The replica's own estimate, which counts where the primary's positions are incomplete.</param>
    private TimeSpan CompareWithPrimary(string backend, LogPosition? replica, TimeSpan reported)
    {
        if (replica is not var (log, offset))
            return reported;

        var known = _primaries.Where(each => each.Key.Backend == backend && each.Value.Log == log).Select(each => each.Value).ToList();
        var current = known.FindAll(history => Now <= history.CurrentUntil);
        // The replica follows only one of several primaries, and must not fail because of another.
        return (current.Count > 0 ? current : known).Select(LagBehind).DefaultIfEmpty(reported).Min();

        TimeSpan LagBehind(History history)
        {
            var firstMissing = history.Samples.FindIndex(sample => sample.Offset > offset);
            var lag = firstMissing < 0 ? TimeSpan.Zero : Now - history.Samples[firstMissing].At;
            var isLowerBound = firstMissing == 0 || Now > history.CurrentUntil;
            return isLowerBound && reported > lag ? reported : lag;
        }
    }

    private void Append(List<Sample> samples, long offset, TimeSpan maxLag)
    {
        if (offset > samples[^1].Offset && Now - samples[^1].At >= maxLag / SamplesPerMaxLag)
            samples.Add(new Sample(offset, Now));
        // One sample beyond the limit is enough to fail a replica.
        while (samples.Count > 1 && Now - samples[1].At > maxLag)
            samples.RemoveAt(0);
    }

    private void RemoveExpired()
    {
        foreach (var (key, _) in _primaries.Where(each => Now > each.Value.CurrentUntil + Retention))
            _primaries.Remove(key);
        foreach (var (key, _) in _replicas.Where(each => Now > each.Value.CurrentAt + each.Value.MaxLag))
            _replicas.Remove(key);
    }

    private readonly record struct Sample(long Offset, TimeSpan At);

    private sealed record History(string Log, List<Sample> Samples)
    {
        public TimeSpan CurrentUntil { get; set; }
    }
}
