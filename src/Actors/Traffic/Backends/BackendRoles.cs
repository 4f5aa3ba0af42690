using System.Collections.Immutable;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Decides how the check results of a backend count: keeps the writes of a database on its primary, and excuses refused logins. Owned by
/// the <see cref="BackendActor"/>, whose log it uses.
/// </summary>
internal sealed class BackendRoles(string name, TrafficServices services, ILoggingAdapter log) : IDisposable
{
    /// <summary>How long the first choice may wait for the peers' reports.</summary>
    public static readonly TimeSpan MaxPeerWait = TimeSpan.FromSeconds(10);

    // A node that joins again has no reports yet, so the peers' earlier votes stand for up to this long.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = services.Time.GetTimestamp();
    private readonly CheckWarnings _warnings = new(name, services.Problems, log);
    private readonly RefusedLogins _logins = new();
    private HashSet<string> _closed = [];
    private Dictionary<string, PrimaryCandidate> _writers = [];
    private bool _hasPeerWaitEnded;

    public PrimaryChoice Primary
    {
        get;
        private set
        {
            field = value;
            services.HealthStates.SetPrimary(name, value);
        }
    } = services.HealthStates.Primaries.GetValueOrDefault(name, PrimaryChoice.None);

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

    /// <param name="checks">The latest results, by server.</param>
    public void Update(BackendSettings backend, Dictionary<string, HealthMessages.ServerChecked> checks, ServerAdminStates admin)
    {
        var inService = backend.Servers.Where(server => admin.OwnStateOf(server) == AdminState.Ready && !IsExcluded(server));
        _logins.Update([.. inService.Select(server => checks.GetValueOrDefault(server.Name)).OfType<HealthMessages.ServerChecked>()]);
        var writers = backend.Servers.Where(server => MayBePrimary(backend, server) || RoleOf(backend, server) == DatabaseRole.Writable)
            .Select(Describe).ToList();
        _writers = writers.ToDictionary(each => each.Name);
        var candidates = SharedWriters.Enter(backend, writers.FindAll(each => MayBePrimary(backend, each.Server)), TakesNewClients);
        Primary = (Primary with { AwaitsPeers = !_hasPeerWaitEnded }).Next(candidates, services.Time.GetUtcNow());
        _warnings.Update(backend, checks.Values, Primary);

        bool IsExcluded(ServerSettings server) => admin.StateOf(server) == AdminState.Maint || admin.AgentDownReason(server) is not null;

        bool TakesNewClients(ServerSettings server) => admin.StateOf(server) == AdminState.Ready && admin.WeightOf(server) > 0;

        PrimaryCandidate Describe(ServerSettings server) =>
            new(server, checks.TryGetValue(server.Name, out var result) ? _logins.Apply(result) : null, IsExcluded(server))
            {
                Interval = backend.CheckOf(server)?.Inter ?? TimeSpan.Zero,
                IsManaged = backend.RoleOf(server)?.Manager is not null,
            };
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result) => Primary.Apply(_logins.Apply(result));

    /// <summary>A late response is too old to choose a primary, so only the latest one may continue.</summary>
    public bool MayUseWhileSlow(BackendSettings backend, ServerSettings server)
    {
        if (Primary.Latest is null)
            return RoleOf(backend, server) != DatabaseRole.Primary;
        return Primary.Latest == server.Name && (Primary.Server ?? server.Name) == server.Name;
    }

    /// <summary>
    /// Closes the sessions to servers that were demoted or replaced. Such a server may keep its connections open, and clients
    /// with connection pools would continue to send writes over them.
    /// </summary>
    public void CloseSessionsOfFormerPrimaries(List<ServerCandidate> servers)
    {
        var closed = servers.Where(IsFormerPrimary).Select(server => server.Settings.Name).ToHashSet();
        foreach (var server in closed.Except(_closed))
            _ = services.DataPlane.KillSessionsAsync(new SessionFilter(Backend: name, Server: server), SessionOutcome.ServerDown);
        _closed = closed;
    }

    public void Dispose() => _warnings.Dispose();

    private static bool MayBePrimary(BackendSettings backend, ServerSettings server) => RoleOf(backend, server) == DatabaseRole.Primary;

    // A failed check or a missing confirmation proves nothing, and only stops new clients.
    private bool IsFormerPrimary(ServerCandidate server)
    {
        if (server.State.IsUsable() || server.State == HealthState.Starting || !_writers.TryGetValue(server.Settings.Name, out var writer))
            return false;
        return writer.IsReplica || writer.Manager == ManagerOpinion.Replaced || Primary.HasReplaced(writer.Name);
    }
}
