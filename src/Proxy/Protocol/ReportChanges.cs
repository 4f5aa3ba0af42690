using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Protocol;

/// <summary>
/// Keeps unchanged backends out of the reports of every second. Each side of a channel has an instance that remembers the previous report.
/// Unlike replies, reports pass only between processes of the same build.
/// </summary>
internal sealed class ReportChanges
{
    private ImmutableArray<BackendCounters> _previous = [];

    public WorkerReport Omit(WorkerReport report)
    {
        var before = _previous;
        _previous = report.Counters.Backends;
        if (!before.SequenceEqual(_previous, (one, other) => one.Backend == other.Backend))
            return report;
        var changed = _previous.Where((backend, i) => backend != before[i]);
        return report with { Counters = report.Counters with { Backends = [.. changed] }, IsPartial = true };
    }

    /// <summary>Reverses <see cref="Omit"/>.</summary>
    /// <exception cref="ArgumentException">A backend occurs twice.</exception>
    public DataPlaneCounters Restore(WorkerReport report)
    {
        var sent = report.Counters.Backends.ToDictionary(backend => backend.Backend);
        if (!report.IsPartial)
            _previous = report.Counters.Backends;
        else if (sent.Count > 0)
            _previous = [.. _previous.Select(backend => sent.GetValueOrDefault(backend.Backend, backend))];
        return report.Counters with { Backends = _previous };
    }
}
