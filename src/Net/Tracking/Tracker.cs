using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Tracking;

/// <summary>
/// Polls one script, process or file and reports the effect. The interval is measured from start to start. Runs on the thread pool, one
/// probe at a time.
/// </summary>
internal sealed class Tracker : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TrackSettings _track;
    private readonly Func<CancellationToken, Task<TrackReading>> _probe;
    private readonly TimeProvider _time;
    private readonly Action<TrackEffect, string> _onResult;
    private readonly CheckSettings _thresholds;
    private HealthCounter _counter;

    /// <param name="onResult">Receives the effect and a description after every probe that has a result.</param>
    /// <param name="wasPassing">The state before an upgrade; null at a normal start.</param>
    public Tracker(
        TrackSettings track, Func<CancellationToken, Task<TrackReading>> probe, TimeProvider time, Action<TrackEffect, string> onResult,
        bool? wasPassing = null)
    {
        (_track, _probe, _time, _onResult) = (track, probe, time, onResult);
        _thresholds = new CheckSettings(new TcpProbeSettings(), default, default, default, default, track.Rise, track.Fall);
        _counter = track.InitFail ? new HealthCounter(HealthState.Down, 0) : HealthCounter.Initial;
        if (wasPassing is { } isUp)
            _counter = new HealthCounter(isUp ? HealthState.Up : HealthState.Down, 0);
        _ = Task.Run(RunAsync);
    }

    /// <summary>Stops polling. A running probe is cancelled and reports nothing.</summary>
    public void Dispose() => _stop.Cancel();

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                var start = _time.GetTimestamp();
                var reading = await ProbeAsync().ConfigureAwait(false);
                _stop.Token.ThrowIfCancellationRequested();
                if (reading is { } seen)
                    Evaluate(seen);
                var rest = _track.Interval - _time.GetElapsedTime(start);
                await Task.Delay(rest > TimeSpan.Zero ? rest : TimeSpan.Zero, _time, _stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The tracker was disposed, which cancels polling.
        }
    }

    /// <returns>Null if the probe could not run, for example for lack of a file descriptor. That is not a failure of the target.</returns>
    private async Task<TrackReading?> ProbeAsync()
    {
        try
        {
            return await _probe(_stop.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void Evaluate(TrackReading reading)
    {
        if (_track.Target is FileTarget)
        {
            if (reading.Number is { } number)
                _onResult(TrackEffect.FromNumber(_track, number), reading.Detail);
            return;
        }

        _counter = _counter.AfterCheck(reading.Passed != _track.Reverse, _thresholds);
        _onResult(TrackEffect.FromResult(_track, _counter.IsUsable), reading.Detail);
    }
}
