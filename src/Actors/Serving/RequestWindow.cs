using HaActors.Actors.Model;

namespace HaActors.Actors.Serving;

/// <summary>Counts of requests, or of connections in mode tcp. A request that the client got wrong is in neither subset.</summary>
internal readonly record struct RequestCounts(long Total, long Succeeded, long Failed);

/// <summary>The recent requests of one frontend, from cumulative counters that are read once a second.</summary>
internal sealed class RequestWindow(RequestCounts first)
{
    // The window is as short as these minimums allow, so it reacts within seconds under load and still works on a quiet site.
    private const int MinReadings = 2;
    private const int MinRequests = 10;
    private const int MaxReadings = 20;

    private const int MinFailures = 5;

    // The gap between the two thresholds keeps the status from flapping.
    private const int FailingPercent = 25;
    private const int RecoveredPercent = 10;

    private readonly List<RequestCounts> _readings = [first];
    private RequestCounts _recent;

    public bool IsFailing { get; private set; }

    public long FailedPercent => Math.Min(100, 100 * _recent.Failed / Math.Max(1, _recent.Total));

    public SuccessTrend Trend => _recent switch
    {
        { Total: >= MinRequests, Succeeded: 0 } => SuccessTrend.NoneSucceed,
        _ when Since(1) is { Total: > 0, Succeeded: 0 } || Since(MinReadings) is { Total: > 0, Succeeded: 0 } => SuccessTrend.Unclear,
        { Total: >= MinRequests } when _recent.Succeeded * 2 >= _recent.Total => SuccessTrend.MostSucceed,
        _ => SuccessTrend.Unknown,
    };

    public void Add(RequestCounts reading)
    {
        // The counters start again if a reload has recreated their frontend.
        if (reading.Total < _readings[^1].Total)
            _readings.Clear();
        if (_readings.Count > MaxReadings)
            _readings.RemoveAt(0);
        _readings.Add(reading);

        var length = MinReadings;
        while (length < MaxReadings && Since(length).Total < MinRequests)
            length++;
        _recent = Since(length);
        IsFailing = IsFailing ? FailedPercent >= RecoveredPercent : _recent.Failed >= MinFailures && FailedPercent >= FailingPercent;
    }

    private RequestCounts Since(int readings)
    {
        var last = _readings[^1];
        var start = _readings[Math.Max(0, _readings.Count - 1 - readings)];
        return new RequestCounts(last.Total - start.Total, last.Succeeded - start.Succeeded, last.Failed - start.Failed);
    }
}
