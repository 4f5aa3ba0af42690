using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Enters the writers of Galera, of multi-primary Group Replication and of a <see cref="ReplicationPair"/> into the
/// <see cref="PrimaryChoice"/>. They make no claim to be the only primary, so all of them get clients unless the backend needs a single
/// writer. That writer stays in service while it can commit, even if it fails its check.
/// </summary>
internal sealed class SharedWriters(TimeProvider time)
{
    // The claims are equal, so that every node starts with the first server of the list.
    private static readonly PrimaryClaim Claim = new(0, default) { IsShared = true };

    private static readonly TimeSpan StallPollInterval = TimeSpan.FromSeconds(1);

    private readonly GaleraCluster _galera = new(time);
    private readonly Dictionary<string, HealthState> _states = [];
    private readonly HashSet<string> _toReplace = [];
    private HashSet<string> _markedDown = [];
    private bool _wantsSingleWriter;
    private Silence? _silence;

    /// <summary>True if the backend uses one of several writers that share their data.</summary>
    public bool TakeTurns { get; private set; }

    /// <summary>When to judge a silent or stalled writer again; null if there is none.</summary>
    public TimeSpan? RemainingWait { get; private set; }

    /// <summary>The writer, or former writer, whose writes a lock holds up; null if there is none.</summary>
    public string? Blocked { get; private set; }

    /// <param name="servers">The servers whose check requires a primary.</param>
    /// <param name="checks">The latest results, by server.</param>
    public void Update(
        BackendSettings backend,
        List<ServerSettings> servers,
        Dictionary<string, HealthMessages.ServerChecked> checks,
        PrimaryChoice choice)
    {
        var results = servers.Where(server => checks.ContainsKey(server.Name)).ToDictionary(each => each.Name, each => checks[each.Name]);
        _wantsSingleWriter = choice.IsPair || (servers.Count > 0 && WantsSingleWriter(backend, servers));
        TakeTurns = _wantsSingleWriter && !choice.HasExclusiveClaim && results.Values.All(result => result.Last.Primary is null)
            && (choice.HasSharedWriters || results.Values.Any(result => result.Last.Ok || result.Last.IsLastResort));
        _states.Clear();
        _toReplace.Clear();
        RemainingWait = null;
        var wasBlocked = Blocked;
        Blocked = null;
        if (!TakeTurns)
            return;

        _galera.Update(results);
        foreach (var (server, result) in results)
        {
            var isInUse = server == choice.Latest || choice.PeerVotes.Any(vote => vote.Server == server);
            var check = backend.CheckOf(servers.Find(each => each.Name == server)!)!;
            var isLocked = _galera.IsBlockedByLock(result);
            if (isLocked && (server == choice.Latest || (server == wasBlocked && Blocked is null)))
                Blocked = server;
            var isTransferring = result.Last.Galera is not null && _galera.IsBlockedByTransfer(server);
            if (isTransferring || (isLocked && !check.Probe.Role!.KeepsBlockedWriter))
                _toReplace.Add(server);
            if (isInUse && IsFull(result) && _galera.WasStalled(server))
                RemainingWait = StallPollInterval;
            if (isInUse && check.Status == CheckStatus.Enabled && CanCommit(result))
                _states[server] = HealthState.Up;
            else if (IsFull(result) && _galera.Excludes(server))
                _states[server] = result.State;
        }

        if (servers.Find(server => server.Name == choice.Latest) is { } writer && results.TryGetValue(writer.Name, out var own))
            AwaitSilentWriter(own, backend.CheckOf(writer)!, hasSpare: results.Values.Any(each => each.State == HealthState.Up));
        _markedDown = [.. results.Values.Where(result => !result.State.IsUsable()).Select(result => result.Server)];
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result) =>
        _states.TryGetValue(result.Server, out var state) ? result with { State = state } : result;

    /// <summary>Whether the open sessions of a server can still commit, as far as its last probe shows.</summary>
    public bool CanCommit(HealthMessages.ServerChecked result)
    {
        if (_toReplace.Contains(result.Server))
            return false;
        if (result.Last.Galera is { } galera)
            return galera.CanCommit;
        return result.Last.Ok || (IsFull(result) && !_galera.Excludes(result.Server));
    }

    /// <inheritdoc cref="GaleraCluster.WasStalled"/>
    public bool WasStalled(string server) => _galera.WasStalled(server);

    /// <summary>Whether the lock that has stalled a server may belong to a session, unlike that of a state transfer.</summary>
    public bool WasLocked(string server) => _galera.WasStalled(server) && !_galera.IsBlockedByTransfer(server);

    /// <summary>Whether this node gives a server up because of a lock other than that of a state transfer.</summary>
    public bool ReplacesForLock(string server) => _toReplace.Contains(server) && !_galera.IsBlockedByTransfer(server);

    /// <param name="takesNewClients">False for a server that is drained or has no weight. It is the writer only if no other can be.</param>
    public List<PrimaryCandidate> Enter(List<PrimaryCandidate> candidates, Func<ServerSettings, bool> takesNewClients)
    {
        if (!_wantsSingleWriter)
            return candidates;

        var entered = candidates.ConvertAll(AddClaim);
        var hasChoice = entered.Exists(each =>
            each is { IsSharedWriter: true, IsExcluded: false, IsBehind: false, Check.State: HealthState.Up }
            && takesNewClients(each.Server));
        return entered.ConvertAll(each =>
            hasChoice && each.IsSharedWriter && !takesNewClients(each.Server) ? each with { IsExcluded = true } : each);
    }

    private static bool WantsSingleWriter(BackendSettings backend, List<ServerSettings> servers) =>
        servers.TrueForAll(server => backend.CheckOf(server)?.Probe is MysqlProbeSettings)
        && (servers.Count(server => !server.Backup) <= 1 || servers.Exists(server => backend.RoleOf(server)!.IsSingleWriter));

    private static bool IsFull(HealthMessages.ServerChecked result) => result.Last.Refusal?.Kind == RefusalKind.Full;

    // The fall count does not protect a writer that its check has marked down already, during a backup or while this node had no network.
    // Such a writer gets the same number of probes from the moment at which it could be replaced.
    private void AwaitSilentWriter(HealthMessages.ServerChecked writer, CheckSettings check, bool hasSpare)
    {
        var hasReplied = writer.Last is { Ok: true } or { IsPortClosed: true } or { Code: ProbeCode.L7STS or ProbeCode.L7ROLE };
        if (!hasSpare || hasReplied || writer.Last.Code == ProbeCode.Unknown || _galera.Excludes(writer.Server))
        {
            _silence = null;
            return;
        }

        if (_silence?.Server != writer.Server)
        {
            var probes = _markedDown.Contains(writer.Server) && writer.State == HealthState.Down ? check.Fall : 0;
            _silence = new Silence(writer.Server, time.GetTimestamp(), probes * (check.DownInter + check.EffectiveTimeout));
        }

        var left = _silence.Limit - time.GetElapsedTime(_silence.Start);
        if (left <= TimeSpan.Zero)
            return;
        RemainingWait = left;
        _states[writer.Server] = HealthState.GoingDown;
    }

    private PrimaryCandidate AddClaim(PrimaryCandidate server)
    {
        if (server.Check is not { Last: { Primary: null, Code: not ProbeCode.Unknown } last } result)
            return server;
        // A peer may not have seen the writes start, so its vote must not keep this writer.
        if (!result.State.IsUsable() && _toReplace.Contains(server.Name))
            return server with { IsExcluded = true };
        if (!result.State.IsUsable())
            return server with { HasFailed = TakeTurns && HasFailed(result) };
        var isWriter = TakeTurns || last.Ok || last.IsLastResort;
        return isWriter ? server with { Check = result with { Last = last with { Primary = Claim } } } : server;
    }

    // Group Replication reports no members, so its failed checks have to count.
    private bool HasFailed(HealthMessages.ServerChecked result) =>
        !CanCommit(result) && (result.Last.Galera is not null || !_galera.HasView || _galera.Excludes(result.Server));

    private sealed record Silence(string Server, long Start, TimeSpan Limit);
}
