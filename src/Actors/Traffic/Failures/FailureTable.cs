using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Failures;

/// <summary>The recent failures of all nodes. A group expires an hour after its last failure, or earlier if the table is full.</summary>
internal sealed class FailureTable(string self, TimeProvider time)
{
    public const int MaxGroups = 1000;
    public const int MaxRequestsPerGroup = 10;

    private readonly Dictionary<(string Node, FailureKey Key), FailureGroup> _groups = [];

    public ImmutableArray<FailureGroup> Read() => [.. _groups.Values.Where(IsCurrent)];

    /// <summary>Adds failures of this node and returns their updated group.</summary>
    public FailureGroup Add(FailureCount failures)
    {
        var (kind, (cause, reason)) = (failures.Kind, failures.Explain());
        var key = new FailureKey(kind.Frontend, kind.Backend, kind.Server, kind.Status, cause);
        var previous = _groups.GetValueOrDefault((self, key)) is { } known && IsCurrent(known) ? known : null;
        // Never let the timestamp decrease, even if the clock is set back, because peers use it to decide which version of a failure group
        // is newer.
        var now = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), previous?.Latest[0].UnixMs ?? 0);
        var request = new FailedRequest(now, failures.RequestId, failures.Request) { KeptPort = failures.KeptPort };
        var group = new FailureGroup(
            self,
            key,
            reason,
            kind.IsWaiting ? failures.Count : (previous?.Count ?? 0) + failures.Count,
            [request, .. previous?.Latest.Take(MaxRequestsPerGroup - 1) ?? []])
        {
            PublicReason = kind.Explain().Reason,
        };
        Merge(group);
        return group;
    }

    public void Merge(FailureGroup group)
    {
        if (!_groups.TryGetValue((group.Node, group.Key), out var known) || Version(group).CompareTo(Version(known)) > 0)
            _groups[(group.Node, group.Key)] = group;
        if (_groups.Count > MaxGroups)
            _groups.Remove(_groups.MinBy(pair => Version(pair.Value)).Key);
    }

    private static (long UnixMs, long Count) Version(FailureGroup group) => (group.Latest[0].UnixMs, group.Count);

    private bool IsCurrent(FailureGroup group) => group.Latest[0].UnixMs > time.GetUtcNow().AddHours(-1).ToUnixTimeMilliseconds();
}
