using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>Combines the reports of a backend's Galera servers, to find out what no single check can.</summary>
internal sealed class GaleraCluster(TimeProvider time)
{
    // A server requests its state transfer within this time after it has joined.
    private static readonly TimeSpan MaxTransferDelay = TimeSpan.FromSeconds(30);

    // The last report of each server from within the primary component.
    private readonly Dictionary<string, GaleraState> _known = [];
    private readonly HashSet<string> _donorsOfJoiner = [];
    private readonly Dictionary<string, Stall> _stalls = [];
    private List<GaleraState> _current = [];
    private long? _viewChangedAt;

    /// <summary>True if a server reports the members of the primary component now.</summary>
    public bool HasView => _current.Count > 0;

    public void Update(IReadOnlyDictionary<string, HealthMessages.ServerChecked> results)
    {
        foreach (var removed in _known.Keys.Where(server => !results.ContainsKey(server)))
        {
            _known.Remove(removed);
            _stalls.Remove(removed);
        }

        _donorsOfJoiner.IntersectWith(_known.Keys);
        _current = [];
        foreach (var (server, result) in results)
        {
            if (result.Last.Galera is { View: not null } state)
                Add(server, state);
        }
    }

    /// <summary>Whether the other servers report a primary component without a server that does not report itself.</summary>
    public bool Excludes(string server)
    {
        if (_current.MaxBy(state => state.View) is not { } latest)
            return false;
        var silent = ListSilentMembers(latest, _current);
        var address = _known.TryGetValue(server, out var own) ? own.Members.Split(',').ElementAtOrDefault(own.Index) : null;
        return address is null ? silent.Count == 0 : !silent.Contains(address);
    }

    /// <summary>
    /// Whether a state transfer locks a server, which is not worth waiting for. A short lock looks the same on the donor, so a member
    /// must have joined just before, and must not be ready yet. An idle donor counts too: no counter shows a waiting locking read.
    /// </summary>
    public bool IsBlockedByTransfer(string server) => _donorsOfJoiner.Contains(server) && _known[server].MayBlockWrites
        && ListSilentMembers(_known[server], _current.Where(state => !state.IsJoining)).Count > 0;

    /// <summary>
    /// Whether a lock has held up a server's writes for too long. The waiting sessions may have taken the check's connection slot. Another
    /// server then shows whether anything has been committed since.
    /// </summary>
    public bool IsBlockedByLock(HealthMessages.ServerChecked result)
    {
        if (result.Last.Refusal?.Kind != RefusalKind.Full)
            return result.Last.Galera is { IsBlocked: true };
        return _known.GetValueOrDefault(result.Server) is { StalledAt: { } position }
            && time.GetElapsedTime(_stalls[result.Server].Start) >= RoleSettings.MaxWriteWait
            && _current.Exists(other => other is { CanCommit: true, IsDonor: false } && other.IdleAt <= position);
    }

    /// <summary>Whether a server's writes wait for a lock, or did so a moment ago.</summary>
    public bool WasStalled(string server) =>
        _stalls.TryGetValue(server, out var stall) && (stall.End is not { } end || time.GetElapsedTime(end) < RoleSettings.WriterGrace);

    private void Add(string server, GaleraState state)
    {
        var before = _known.GetValueOrDefault(server);
        if (before is not null && before.View != state.View)
            _viewChangedAt = time.GetTimestamp();
        var followsJoin = _viewChangedAt is { } changedAt && time.GetElapsedTime(changedAt) < MaxTransferDelay;
        if (!state.IsDonor)
            _donorsOfJoiner.Remove(server);
        else if (before is { IsDonor: false } && followsJoin)
            _donorsOfJoiner.Add(server);
        if (state.StalledAt is not null && before?.StalledAt is null)
            _stalls[server] = new Stall(time.GetTimestamp(), End: null);
        else if (state.StalledAt is null && before?.StalledAt is not null)
            _stalls[server] = _stalls[server] with { End = time.GetTimestamp() };
        _known[server] = state;
        _current.Add(state);
    }

    /// <summary>Returns the addresses of the members that have made none of the reports, without arbitrators.</summary>
    private static List<string> ListSilentMembers(GaleraState view, IEnumerable<GaleraState> reports)
    {
        var members = view.Members.Split(',');
        var hasAddresses = members.ElementAtOrDefault(view.Index) is { Length: > 0 };
        var reached = reports.Where(state => state.View == view.View).Select(state => state.Index).ToHashSet();
        return [.. members.Where((address, index) => !reached.Contains(index) && (address.Length > 0 || !hasAddresses))];
    }

    private sealed record Stall(long Start, long? End);
}
