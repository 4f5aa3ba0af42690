using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>Keeps the clients from the new writer of a pair until it has applied the writes of its predecessor.</summary>
/// <param name="former">Null if this node has used no other writer.</param>
internal sealed class PairHandover(PairMember writer, WriterHistory? former, TimeProvider time)
{
    // All nodes close the former writer's sessions within half of this time. Its next check then shows its final position.
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(1);

    // A handover that takes longer is an outage.
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(3);

    private readonly long _start = time.GetTimestamp();
    private readonly long _startUnixMs = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), writer.ReadyAt);
    private readonly Waiver? _waiver = writer.Waiver;

    public WriterHistory? Former => former;

    /// <summary>When to test again without a new result, while new sessions wait for the end; null once they no longer do.</summary>
    public TimeSpan? RemainingPause =>
        new[] { Gap, MaxPause }.Select(limit => (TimeSpan?)(limit - time.GetElapsedTime(_start))).FirstOrDefault(left => left?.Ticks > 0);

    /// <param name="last">The last result of the former writer.</param>
    public bool IsComplete(HealthMessages.ServerChecked? last)
    {
        // A server that is going down has had clients until now, and may have restarted since its check.
        var isRunning = last?.Last is { Ok: true } or { Refusal: not null };
        if (last?.State == HealthState.GoingDown || (isRunning && time.GetElapsedTime(_start) < Gap))
            return false;
        if (writer.ConsentAt > _startUnixMs)
            return true;
        // A full server has admitted other clients already.
        if (writer.Report is not { } report)
            return writer.Check?.Last.Refusal?.Kind == RefusalKind.Full;
        if (report.HasBacklog && _waiver is not { SkipsBacklog: true })
            return false;
        if (former is null || _waiver is not null)
            return true;
        if (former.SilentSince is { } silentSince)
            return report.SeenAt >= silentSince && former.FindRequired()?.IsUnappliedOn(report) != true;
        return time.GetElapsedTime(_start, former.ReportedAt) >= Gap / 2 && former.Latest?.IsUnappliedOn(report) != true;
    }
}
