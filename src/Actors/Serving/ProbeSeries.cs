using HaActors.Net.Health;

namespace HaActors.Actors.Serving;

/// <summary>
/// The successive status probes of one backend or server, of which one runs at a time. Its owner collects each result with the next
/// reading of the counters. Times are in seconds.
/// </summary>
internal sealed class ProbeSeries
{
    private const int PauseAfterFailure = 4;
    private const int PauseAfterPass = 10;

    // The first repetitions come sooner, so that a few bad seconds do not look longer.
    private const int FirstPause = 1, FirstSeconds = 5;

    private Task? _running;
    private ProbeResult[] _results = [];
    private long _startedAt;

    /// <summary>Why the last probe has failed on all servers. Null if it has passed, or there was none.</summary>
    public string? Failure { get; private set; }

    /// <summary>The start of the first of the successive probes that have failed.</summary>
    public long FailingSince { get; private set; }

    /// <summary>When the last result was collected.</summary>
    public long EndedAt { get; private set; } = -PauseAfterPass;

    /// <summary>True if the last <see cref="Collect"/> has found a probe that passed.</summary>
    public bool HasJustPassed { get; private set; }

    /// <summary>Like <see cref="HasJustPassed"/>, if the probe before it had failed.</summary>
    public bool HasJustRecovered { get; private set; }

    public bool MayStart(long now)
    {
        var afterFailure = EndedAt - FailingSince < FirstSeconds ? FirstPause : PauseAfterFailure;
        return _running is null && now - EndedAt >= (Failure is null ? PauseAfterPass : afterFailure);
    }

    public void Start(IEnumerable<IProbe> servers, long now)
    {
        _startedAt = now;
        _running = RunAsync([.. servers]);
    }

    public void Collect(long now)
    {
        HasJustPassed = HasJustRecovered = false;
        if (_running is not { IsCompleted: true })
            return;
        _running = null;
        EndedAt = now;
        if (_results.Any(result => result.Ok))
        {
            HasJustPassed = true;
            HasJustRecovered = Failure is not null;
            Failure = null;
        }
        else if (_results is [{ Code: not ProbeCode.SOCKERR } first, ..])
        {
            if (Failure is null)
                FailingSince = _startedAt;
            Failure = first.Detail;
        }
    }

    private async Task RunAsync(IProbe[] servers) =>
        _results = await Task.WhenAll(servers.Select(server => server.RunAsync(CancellationToken.None))).ConfigureAwait(false);
}
