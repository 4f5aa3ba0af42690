using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Warns briefly after this process has stalled, because the reports and heartbeats that queued up meanwhile look fresh although their
/// senders may have failed since. Owned by one actor.
/// </summary>
/// <param name="wire">Shows shorter stalls than the snapshots do, but only while this node takes part in an election.</param>
internal sealed class StallDetector(SegmentMonitor wire, TimeProvider time)
{
    // Twice the interval of snapshots. Also the duration of the warning.
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(2);

    private long _snapshotAt = time.GetTimestamp();
    private long? _resumedAt;

    public bool HasStalled => wire.HasJustStalled || IsOverdue || (_resumedAt is { } at && time.GetElapsedTime(at) < MaxGap);

    private bool IsOverdue => time.GetElapsedTime(_snapshotAt) > MaxGap;

    public void OnSnapshot()
    {
        if (IsOverdue)
            _resumedAt = time.GetTimestamp();
        _snapshotAt = time.GetTimestamp();
    }

    public IEnumerable<StatusMessages.ProblemRow> FindProblems(string self)
    {
        if (HasStalled)
            yield return new(ProblemKind.Stalled, ProblemSeverity.Warning, $"{self} has just stalled, so its status may be outdated.", "");
    }
}
