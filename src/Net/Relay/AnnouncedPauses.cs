using System.Collections.Immutable;
using HaActors.Net.Status;

namespace HaActors.Net.Relay;

/// <summary>
/// The peers that have announced a silence, as in BGP's graceful restart (RFC 4724). While their program is replaced, their kernel and
/// worker keep serving, so they count as reachable members even after they have left the cluster. Has no clock. Not thread-safe.
/// </summary>
internal sealed class AnnouncedPauses(NodeProblems problems)
{
    /// <summary>Counted from the peer's last report. It covers the start of the new program and then of the previous one.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan ProblemLifetime = TimeSpan.FromDays(1);

    private readonly SortedDictionary<string, RelayMember> _paused = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _lost = [];       // with the time of the last report

    /// <summary>The names of the paused peers, sorted. Readable on any thread.</summary>
    public ImmutableArray<string> Nodes { get; private set; } = [];

    /// <summary>Records the pauses that begin or end, and returns the members together with the paused peers.</summary>
    public ImmutableArray<RelayMember> Extend(ImmutableArray<RelayMember> members, TimeSpan now)
    {
        foreach (var member in members.Where(member => member.Endpoints is not null))
            OnReport(member);
        foreach (var overdue in _paused.Values.Where(member => now > member.ReportedAt + MaxDuration).ToList())
            Abandon(overdue.Name);

        Nodes = [.. _paused.Keys];
        return [.. members.Where(member => !_paused.ContainsKey(member.Name)), .. _paused.Values];
    }

    /// <summary>Ends the pause of a peer that is lost.</summary>
    public void Abandon(string node)
    {
        if (!_paused.Remove(node, out var last))
            return;

        // The node has left the cluster in order, so nothing else reports it as missing.
        _lost[node] = last.ReportedAt;
        problems.Raise(ProblemKind.UpgradeLost, node, $"{node} has not returned from its upgrade. See its log.", lifetime: ProblemLifetime);
    }

    private void OnReport(RelayMember member)
    {
        if (_lost.TryGetValue(member.Name, out var lastReport) && member.ReportedAt <= lastReport)
            return;
        if (_lost.Remove(member.Name))
            problems.Clear(ProblemKind.UpgradeLost, member.Name);
        if (!member.IsPaused)
        {
            _paused.Remove(member.Name);
            return;
        }

        // The next program reports neither endpoints nor drains until it has taken the relay over.
        var known = _paused.GetValueOrDefault(member.Name, member);
        _paused[member.Name] = known with
        {
            IsReachable = true,
            IsStopping = true,
            ReportedAt = member.ReportedAt,
            Vips = [.. known.Vips ?? [], .. member.Vips ?? []],
        };
    }
}
