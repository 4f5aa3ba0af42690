using System.Collections.Immutable;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Health;
using HaActors.Actors.Health.Databases;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Decides how the check results of a backend count: keeps the writes of a database on its primary, orders its reads, and excuses refused
/// logins. Owned by the <see cref="BackendActor"/>, whose log it uses.
/// </summary>
/// <param name="publish">Publishes one of the <see cref="EventMessages"/>.</param>
internal sealed class BackendRoles(string name, TrafficServices services, ILoggingAdapter log, Action<object> publish) : IDisposable
{
    /// <summary>How long the first choice may wait for the peers' reports.</summary>
    public static readonly TimeSpan MaxPeerWait = TimeSpan.FromSeconds(10);

    // A node that joins again has no reports yet, so the peers' earlier votes stand for up to this long.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = services.Time.GetTimestamp();
    private readonly CheckWarnings _warnings = new(name, services.Problems, log);
    private readonly RefusedLogins _logins = new();
    private readonly SharedWriters _shared = new(services.Time);
    private readonly GroupOutsiders _outsiders = new();
    private readonly GaleraOutsiders _galera = new(services.Time);
    private readonly ReplicationPair _pair = services.HealthStates.Pairs.GetOrAdd(name, _ => new ReplicationPair(services.Time));
    private readonly ReadOrder _reads = new(services.Time);
    private readonly RefusedLogins _replicaLogins = new();
    private HashSet<string> _preferred = [];        // the servers of role = prefer-replica
    private Dictionary<string, PrimaryCandidate> _writers = [];
    private HashSet<string> _stalled = [];
    private string? _withdrawn;                     // the primary, if an operator has drained it or set it to maint
    private bool _hasGrace;
    private bool _hasPeerWaitEnded;
    private TimeSpan? _gapEndsAt;

    public PrimaryChoice Primary
    {
        get;
        private set
        {
            field = value;
            services.HealthStates.SetPrimary(name, value);
        }
    } = services.HealthStates.Primaries.GetValueOrDefault(name, PrimaryChoice.None);

    /// <summary>When to judge the servers again without a new result; null if there is no need.</summary>
    public TimeSpan? RemainingWait => new[] { _shared.RemainingWait, _galera.RemainingWait }.Min();

    /// <summary>The rest of the gap between two writers; null if new sessions need not wait.</summary>
    public TimeSpan? RemainingGap { get; private set; }

    public static DatabaseRole? RoleOf(BackendSettings backend, ServerSettings server) => backend.RoleOf(server)?.Required;

    /// <summary>Whether a check of the backend may select a primary, including the check of servers that are added later.</summary>
    public static bool MayHavePrimary(BackendSettings backend) =>
        backend.Servers.Append(backend.ServerDefaults).Any(server => MayBePrimary(backend, server));

    /// <returns>True if the peers' choices have changed, or have become known.</returns>
    public bool UpdateVotes(ClusterSnapshot snapshot, string self, BackendSettings backend)
    {
        var isComplete = !snapshot.View.Nodes.IsEmpty && snapshot.IsSettled();
        if (!isComplete && services.Time.GetElapsedTime(_startedAt) < SettleTime)
            return false;

        _hasPeerWaitEnded |= isComplete;
        var votes = PrimaryVote.OfPeers(snapshot, self, backend);
        var failovers = (from report in snapshot.Reports.Values
                         where report.Node != self && snapshot.HasCurrentReport(report.Node)
                         from stale in report.StalePrimaries ?? []
                         where stale.Backend == name
                         orderby stale.SinceUnixMs descending
                         select stale).ToImmutableArray();
        if (votes.SequenceEqual(Primary.PeerVotes) && failovers.SequenceEqual(Primary.PeerFailovers))
            return Primary.AwaitsPeers && isComplete;
        Primary = Primary with { PeerVotes = votes, PeerFailovers = failovers };
        return true;
    }

    public void EndPeerWait() => _hasPeerWaitEnded = true;

    /// <param name="results">The latest results, by server.</param>
    public void Update(BackendSettings backend, Dictionary<string, HealthMessages.ServerChecked> results, ServerAdminStates admin)
    {
        _preferred = [.. backend.Servers.Where(server => backend.RoleOf(server)?.FallsBackToPrimary == true).Select(each => each.Name)];
        var checks = _preferred.Count == 0 ? results : results.ToDictionary(each => each.Key, each => ViewAsPrimary(each.Value));
        _outsiders.Update(backend, checks);
        var electable = backend.Servers.Where(server => MayBePrimary(backend, server)).ToList();
        _galera.Update(backend, electable, checks, Primary.Latest ?? Primary.PeerVotes.FirstOrDefault()?.Server, IsExcluded);
        var followed = _preferred.Count > 0 ? services.HealthStates.FindFollowedPrimary(backend) : null;
        var before = _pair.Update(
            backend,
            followed is null ? electable : [],
            checks,
            Primary with { AwaitsPeers = !_hasPeerWaitEnded },
            server => (admin.StateOf(server) != AdminState.Ready, admin.ReadyAtOf(server.Name)));
        if (_outsiders.Barred.Count + electable.Count > 0)
            checks = checks.ToDictionary(each => each.Key, each => Screen(each.Value));
        var inService = backend.Servers.Where(server => admin.OwnStateOf(server) == AdminState.Ready && !IsExcluded(server));
        _logins.Update(
            [.. inService.Select(server => checks.GetValueOrDefault(server.Name)).OfType<HealthMessages.ServerChecked>()],
            WasUsable,
            before.HasSharedWriters ? null : before.Latest);
        _shared.Update(backend, electable, checks, before);
        var writers = backend.Servers.Where(server => MayBePrimary(backend, server) || RoleOf(backend, server) == DatabaseRole.Writable)
            .Select(Describe).ToList();
        _writers = writers.Where(each => !_preferred.Contains(each.Name)).ToDictionary(each => each.Name);
        // A peer that replaces a blocked writer may end the dump, and with it the lock. A grace period would then give two writers.
        _stalled = [.. writers.Where(each => _shared.WasStalled(each.Name) && TakesNewClients(each.Server)).Select(each => each.Name)];
        var candidates = _shared.Enter(writers.FindAll(each => MayBePrimary(backend, each.Server)), TakesNewClients);
        Primary = _pair.HandOver(Choose(before, followed, candidates));
        _warnings.Update(backend, checks.Values, Primary);
        _warnings.UpdateOutsiders(backend, _outsiders.Unused, _galera.Barred);
        if (_preferred.Count > 0)
        {
            // The primary counts as a server that admits the check, so a replica that refuses it is no last resort.
            var known = inService.Where(server => results.ContainsKey(server.Name));
            _replicaLogins.Update([.. known.Select(server => Select(results[server.Name]))], WasUpInRole);
            return;
        }

        UpdateGap(before.Latest);
        var isAsynchronous = !Primary.IsManaged && (Primary.IsPair || !Primary.HasSharedWriters);
        _withdrawn = electable.Find(server => isAsynchronous && server.Name == Primary.Latest && admin.IsWithdrawn(server))?.Name;
        _hasGrace = _withdrawn is not null && !IsExcluded(_writers[_withdrawn].Server) && admin.HasGrace(_withdrawn);
        if (before.Server is { } former && Primary.HasReplaced(former) && MayFinishTransactions(former))
        {
            log.Info(
                "{0} is no longer the writer. Its sessions are closed in {1} s.",
                backend.Describe(former),
                RoleSettings.WriterGrace.TotalSeconds);
        }

        var wait = checks.GetValueOrDefault(Primary.Server ?? "")?.Last.Galera?.Wait ?? LockWait.None;
        if (_warnings.UpdateBlockedWriter(backend, _shared.Blocked, wait, Primary) is { } warning)
            publish(new EventMessages.WarningRaised(name, warning));
        if (before.Latest is { } previous && previous != Primary.Latest && _shared.ReplacesForLock(previous))
            publish(new EventMessages.LockedWriterReplaced(name, previous));

        // A reload may have changed the required role. The primary of role = prefer-replica was up, but not as a replica.
        bool WasUpInRole(string server) => server != Primary.Server
            && services.HealthStates.LastStates.Get(name, server) is { IsUp: true, Role: { } role }
            && backend.Servers.Any(each => each.Name == server && RoleOf(backend, each) == role);

        bool WasUsable(string server) => MayHavePrimary(backend) ? server == Primary.Server : WasUpInRole(server);

        bool IsExcluded(ServerSettings server) => admin.StateOf(server) == AdminState.Maint || admin.AgentDownReason(server) is not null;

        bool TakesNewClients(ServerSettings server) => admin.StateOf(server) == AdminState.Ready && admin.WeightOf(server) > 0;

        PrimaryCandidate Describe(ServerSettings server) =>
            new(server, checks.TryGetValue(server.Name, out var result) ? Excuse(result) : null, IsExcluded(server))
            {
                Interval = backend.CheckOf(server)?.Inter ?? TimeSpan.Zero,
                IsManaged = backend.RoleOf(server)?.Manager is not null,
                IsBehind = _pair.IsBehind(server.Name),
            };
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result) => _preferred.Contains(result.Server)
        ? _replicaLogins.Apply(Select(result))
        : Judge(result);

    /// <summary>Holds back the servers that <see cref="ReadOrder"/> ranks below a usable one.</summary>
    /// <param name="results">The latest results, by server.</param>
    public List<ServerCandidate> OrderReads(
        BackendSettings backend, List<ServerCandidate> servers, Dictionary<string, HealthMessages.ServerChecked> results)
    {
        var ordered = _reads.Apply(backend, servers, results, CountsAsPrimary);
        _warnings.UpdateFallback(backend, _reads.Fallback);
        _warnings.UpdateLag(backend, ordered, _reads.Lagging, _preferred.Count == 0 ? _pair.Replying : [], Primary);
        return ordered;
    }

    /// <summary>Keeps a new writer out of the pool while it catches up. Its clients wait as they do for a restart.</summary>
    public ServerCandidate KeepOut(ServerCandidate server) =>
        server.Settings.Name == _pair.Pending ? server with { State = HealthState.GoingUp } : server;

    /// <summary>A late response is too old to choose a primary, so only the latest one may continue.</summary>
    public bool MayUseWhileSlow(BackendSettings backend, ServerSettings server)
    {
        if (Primary.Latest is null || _preferred.Contains(server.Name))
            return RoleOf(backend, server) != DatabaseRole.Primary;
        return Primary.Latest == server.Name && (Primary.Server ?? server.Name) == server.Name;
    }

    /// <summary>Whether a server's sessions must end, because their writes would not reach the next primary.</summary>
    public bool EndsSessions(ServerCandidate server) => server.Settings.Name == _withdrawn || IsFormerPrimary(server);

    /// <summary>Whether those sessions first get <see cref="RoleSettings.WriterGrace"/>.</summary>
    public bool HasGrace(string server) => server == _withdrawn
        ? _hasGrace && !_writers[server].IsReplica && !Primary.HasReplaced(server)
        : MayFinishTransactions(server);

    public void Dispose() => _warnings.Dispose();

    private static bool MayBePrimary(BackendSettings backend, ServerSettings server) => backend.RoleOf(server)?.ChoosesPrimary == true;

    private PrimaryChoice Choose(PrimaryChoice before, FollowedPrimary? followed, List<PrimaryCandidate> servers)
    {
        var now = services.Time.GetUtcNow();
        if (_shared.TakeTurns)
            return WriterElection.Next(before, servers, now);
        return followed is null ? before.Next(servers, now) : ManagedPrimary.Follow(before, followed, servers, now);
    }

    // A failed check or a missing confirmation only stops new clients.
    private bool IsFormerPrimary(ServerCandidate server)
    {
        if (server.State.IsUsable() || server.State == HealthState.Starting || !_writers.TryGetValue(server.Settings.Name, out var writer))
            return false;
        return writer.IsReplica || writer.Manager == ManagerOpinion.Replaced || Primary.HasReplaced(writer.Name);
    }

    /// <summary>Whether a replaced writer is in service, and its commits are still coordinated with those of its successor.</summary>
    private bool MayFinishTransactions(string server) =>
        _shared.TakeTurns && !Primary.IsPair && _writers.GetValueOrDefault(server) is { IsExcluded: false, Check: { } result }
        && !_stalled.Contains(server) && (result.State.IsUsable() || _shared.CanCommit(result));

    private void UpdateGap(string? former)
    {
        var now = services.Time.GetElapsedTime(_startedAt);
        if (former is not null && former != Primary.Latest && _shared.WasLocked(former))
            _gapEndsAt = now + RoleSettings.WriterGap;
        RemainingGap = now < _gapEndsAt ? _gapEndsAt - now : _pair.RemainingGap;
    }

    private HealthMessages.ServerChecked ViewAsPrimary(HealthMessages.ServerChecked result) =>
        result.Last.AsPrimary is { } check && _preferred.Contains(result.Server)
            ? result with { State = check.State, Last = check.Last with { Duration = result.Last.Duration } }
            : result;

    /// <summary>Whether the result for the primary role describes a server of <c>role = prefer-replica</c>.</summary>
    private bool CountsAsPrimary(HealthMessages.ServerChecked result) => result.Last.AsPrimary is { } check
        && _preferred.Contains(result.Server) && (check.Last.Ok || Judge(ViewAsPrimary(result)).State.IsUsable());

    private HealthMessages.ServerChecked Select(HealthMessages.ServerChecked result) =>
        CountsAsPrimary(result) ? Judge(ViewAsPrimary(result)) : result with { Last = result.Last with { AsPrimary = null } };

    private HealthMessages.ServerChecked Judge(HealthMessages.ServerChecked result) =>
        _pair.Describe(Primary.Apply(Excuse(Screen(result))));

    private HealthMessages.ServerChecked Screen(HealthMessages.ServerChecked result) =>
        _pair.Apply(_galera.Apply(_outsiders.Apply(result)));

    private HealthMessages.ServerChecked Excuse(HealthMessages.ServerChecked result) => _shared.Apply(_logins.Apply(result));
}
