using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>A position of a writer, and the timestamp at which a check first saw it.</summary>
/// <param name="IsWrite">False for the position at which the writer was first seen. It may precede the set-up of the replication.</param>
internal sealed record WriterPosition(string Written, long At, bool IsWrite)
{
    /// <param name="server">Null if it has never replied.</param>
    public bool IsMissingOn(PairState? server) =>
        server is null ? IsWrite : !server.HasReceived(Written) && (IsWrite || server.CanCompare(Written));

    public bool IsUnappliedOn(PairState server) => !server.Covers(Written) && (IsWrite || server.CanCompare(Written));
}

/// <summary>The recent positions of the writer of a <see cref="ReplicationPair"/>, which a successor must have.</summary>
/// <param name="writer">Null if there is none.</param>
internal sealed class WriterHistory(string? writer, TimeProvider time)
{
    // Bounds the list if max-loss is long.
    private const int PositionsPerMaxLoss = 100;

    private readonly List<WriterPosition> _positions = [];
    private TimeSpan _maxLoss;

    public string? Writer => writer;

    /// <summary>True once the writer has replied to a check, even if only to say that it is full.</summary>
    public bool HasReplied { get; private set; }

    /// <summary>The timestamp of its last report.</summary>
    public long ReportedAt { get; private set; }

    /// <summary>The timestamp since which its checks have had no report; null while they do.</summary>
    public long? SilentSince { get; private set; }

    /// <summary>True if it may have taken writes since its last known position, because it was full or a privilege is missing.</summary>
    public bool IsHidden { get; private set; }

    public WriterPosition? Latest => _positions.LastOrDefault();

    public void Add(ProbeResult? result, TimeSpan maxLoss)
    {
        _maxLoss = maxLoss;
        SilentSince = result?.Pair is null ? SilentSince ?? time.GetTimestamp() : null;
        var isHidden = result is { Refusal.Kind: RefusalKind.Full } or { Pair.Written: "" };
        HasReplied |= isHidden || result?.Pair is not null;
        IsHidden |= isHidden;
        if (result?.Pair is not { } report)
            return;

        ReportedAt = report.SeenAt;
        if (isHidden)
            return;
        // The first position decides, because a binary log also grows without a write.
        if (Latest is not { } last || LogPositions.First(last.Written) != LogPositions.First(report.Written))
            Append(new WriterPosition(report.Written, report.SeenAt, IsWrite: Latest is not null));
        IsHidden = false;
    }

    /// <summary>Returns the latest position that the checks saw at least some time before the writer's last report, or null.</summary>
    /// <param name="seenAt">The timestamp of the report that is compared with it. Later positions do not count.</param>
    public WriterPosition? FindOlderThan(TimeSpan age, long seenAt = long.MaxValue) =>
        _positions.FindLast(position => position.At <= seenAt && time.GetElapsedTime(position.At, ReportedAt) >= age);

    /// <summary>Returns what a successor must have received. The writes up to the first known position may be of any age.</summary>
    public WriterPosition? FindRequired() => FindOlderThan(_maxLoss) ?? _positions.FirstOrDefault();

    private void Append(WriterPosition position)
    {
        if (IsHidden)
            _positions.Clear();
        if (_positions is [.., var earlier, var last] && time.GetElapsedTime(earlier.At, last.At) < _maxLoss / PositionsPerMaxLoss)
            _positions.RemoveAt(_positions.Count - 1);
        _positions.Add(position);
        var retention = _maxLoss + RoleSettings.DefaultMaxLag;
        while (_positions.Count > 2 && time.GetElapsedTime(_positions[1].At, position.At) > retention)
            _positions.RemoveAt(0);
    }
}
