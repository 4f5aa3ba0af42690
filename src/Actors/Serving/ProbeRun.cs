using HaActors.Net.Health;

namespace HaActors.Actors.Serving;

/// <summary>One status probe of one server. Times are in seconds.</summary>
internal sealed class ProbeRun
{
    /// <summary>A probe has failed if it takes this long.</summary>
    public const int TimeoutSeconds = 10;

    private readonly Task _running;
    private ProbeResult _outcome;
    private long? _abandonedAt;

    public ProbeRun(IProbe probe, long now, TimeProvider time)
    {
        StartedAt = now;
        _running = RunAsync(probe, time);
    }

    public long StartedAt { get; }

    /// <summary>Null while it is outstanding.</summary>
    public ProbeResult? Outcome => _running.IsCompleted ? _outcome : null;

    /// <summary>How long the server has worked on it. 0 without a response, because a hang says nothing about the cost of a page.</summary>
    public double Cost => Outcome is { Code: ProbeCode.L7OK or ProbeCode.L7STS } response
        ? (response.Duration - (response.Page?.OpenTime ?? TimeSpan.Zero)).TotalSeconds
        : 0;

    public bool IsOverdue(long now) => Outcome is null && now - StartedAt >= TimeoutSeconds;

    /// <summary>True if it is outstanding, but no longer blocks its server's address.</summary>
    public bool IsAbandoned(long now) => Outcome is null && now >= _abandonedAt;

    /// <param name="seconds">From its start.</param>
    public void AbandonAfter(long seconds) => _abandonedAt ??= StartedAt + seconds;

    private async Task RunAsync(IProbe probe, TimeProvider time)
    {
        var started = time.GetTimestamp();
        var outcome = await probe.RunAsync(CancellationToken.None).ConfigureAwait(false);
        _outcome = outcome with { Duration = time.GetElapsedTime(started) };
    }
}
