using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>The recent positions of the writer of a <see cref="ReplicationPair"/>, which show how far another server is behind.</summary>
/// <param name="writer">Null if there is none.</param>
internal sealed class WriterHistory(string? writer, TimeProvider time)
{
    private readonly List<Sample> _samples = [];

    // The writer's position when each server was last away or stopped.
    private readonly Dictionary<string, string> _missed = [];
    private long _seenAt;
    private bool _isReplying;
    private bool _isHidden;

    public string? Writer => writer;

    /// <summary>True once the writer's position has advanced.</summary>
    public bool HasWrites => _samples.Exists(sample => sample.IsWrite);

    /// <summary>Returns true if the writer has taken writes since its previous result, or may have without showing it.</summary>
    public bool Add(ProbeResult? result)
    {
        _isReplying = result?.Pair is not null;
        _isHidden = result is { Refusal.Kind: RefusalKind.Full } or { Pair.Written: "" };
        if (result?.Pair is not { Written: [_, ..] written })
            return _isHidden;

        _seenAt = time.GetTimestamp();
        // The first position decides, because a binary log also grows without a write.
        if (_samples is [.., var last] && last.Written.Split(' ')[0] == written.Split(' ')[0])
            return false;
        var isWrite = _samples.Count > 0;
        _samples.Add(new Sample(written, _seenAt, isWrite));
        while (_samples.Count > 2 && time.GetElapsedTime(_samples[1].At) > RoleSettings.DefaultMaxLag)
            _samples.RemoveAt(0);
        return isWrite;
    }

    /// <summary>Records that a server is not current before it has the writer's present position.</summary>
    public void MarkMissed(string name)
    {
        if (_samples is [.., var last])
            _missed[name] = last.Written;
    }

    /// <summary>For how long the writer, until its last reply, had writes that a server lacks.</summary>
    public TimeSpan MeasureLag(PairState server) =>
        _samples.Skip(CountCovered(server)).FirstOrDefault(sample => sample.IsWrite) is { } missed
            ? time.GetElapsedTime(missed.At, _seenAt)
            : TimeSpan.Zero;

    /// <summary>Whether a server is proven to have all known writes, or to follow a running writer closely.</summary>
    public bool IsCurrent(string name, PairState server, TimeSpan tolerance) => !_isHidden && CountCovered(server) is > 0 and var covered
        && (!_missed.TryGetValue(name, out var missed) || server.Covers(missed))
        && (covered == _samples.Count || (_isReplying && time.GetElapsedTime(_samples[covered].At) < tolerance));

    private int CountCovered(PairState server) => _samples.FindLastIndex(sample => server.Covers(sample.Written)) + 1;

    /// <param name="IsWrite">False for the position at which the writer was first seen.</param>
    private sealed record Sample(string Written, long At, bool IsWrite);
}
