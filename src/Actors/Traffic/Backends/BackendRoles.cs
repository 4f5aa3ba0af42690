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
/// Keeps the writes of a database backend on its primary. Owned by the <see cref="BackendActor"/>, whose log it uses.
/// </summary>
internal sealed class BackendRoles(string name, TrafficServices services, ILoggingAdapter log) : IDisposable
{
    private const string SecondPrimary = "second-primary";
    private const string FailoverManager = "failover-manager";

    /// <summary>How long the first choice may wait for the peers' reports.</summary>
    public static readonly TimeSpan MaxPeerWait = TimeSpan.FromSeconds(10);

    // A node that joins again has no reports yet, so the peers' earlier votes stand for up to this long.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = services.Time.GetTimestamp();
    private readonly Dictionary<string, string?> _problems = [];
    private HashSet<string> _closed = [];
    private HashSet<string> _unmanaged = [];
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

    public static DatabaseRole? RoleOf(BackendSettings backend, ServerSettings server) => backend.CheckOf(server)?.Probe.Role?.Required;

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

    public void ChoosePrimary(BackendSettings backend, Func<ServerSettings, PrimaryCandidate> describe)
    {
        var candidates = backend.Servers.Where(server => MayBePrimary(backend, server))
            .Select(server => describe(server) with { Interval = backend.CheckOf(server)?.Inter ?? TimeSpan.Zero });
        Primary = (Primary with { AwaitsPeers = !_hasPeerWaitEnded }).Next([.. candidates], services.Time.GetUtcNow());
        Report(SecondPrimary, Primary.Rivals.IsEmpty ? null : DescribeRivals(backend));
    }

    /// <summary>A late response is too old to choose a primary, so only the latest one may continue.</summary>
    public bool MayUseWhileSlow(BackendSettings backend, ServerSettings server)
    {
        if (Primary.Latest is null)
            return RoleOf(backend, server) != DatabaseRole.Primary;
        return Primary.Latest == server.Name && (Primary.Server ?? server.Name) == server.Name;
    }

    /// <summary>Reports the servers whose failover manager cannot be queried.</summary>
    public void WatchManager(BackendSettings backend, IEnumerable<HealthMessages.ServerChecked> results)
    {
        var affected = results.Where(result => result.Last.Manager == ManagerOpinion.Unavailable).ToList();
        // These servers have lost their Patroni and will be replaced. A timeout alone may only mean load.
        _unmanaged = [.. affected.Where(result => result.Last.Late == LateResponse.None).Select(result => result.Server)];
        Report(FailoverManager, affected.MinBy(result => result.Server, StringComparer.Ordinal) is { } first
            ? $"Backend {name} cannot query the failover manager of {TitleOf(backend, first.Server)} ({first.Last.Detail}). "
                + "Start it, or correct the check."
            : null);
    }

    /// <summary>
    /// Closes the sessions to servers that are no longer the primary. A server that was demoted, or replaced while it hung, may keep its
    /// connections open, and clients with connection pools would continue to send writes over them.
    /// </summary>
    public void CloseSessionsOfFormerPrimaries(BackendSettings backend, List<ServerCandidate> servers)
    {
        var closed = servers.Where(IsFormerPrimary).Select(server => server.Settings.Name).ToHashSet();
        foreach (var server in closed.Except(_closed))
            _ = services.DataPlane.KillSessionsAsync(new SessionFilter(Backend: name, Server: server), SessionOutcome.ServerDown);
        _closed = closed;

        bool IsFormerPrimary(ServerCandidate server) => server.State.ToStableState() switch
        {
            HealthState.Standby => RoleOf(backend, server.Settings) != DatabaseRole.Replica,
            HealthState.Down when _unmanaged.Contains(server.Settings.Name) => MayBePrimary(backend, server.Settings),
            HealthState.Down => Primary.Server is { } primary && primary != server.Settings.Name && MayBePrimary(backend, server.Settings),
            _ => false,
        };
    }

    public void Dispose()
    {
        Report(SecondPrimary, null);
        Report(FailoverManager, null);
    }

    private static bool MayBePrimary(BackendSettings backend, ServerSettings server) =>
        RoleOf(backend, server) == DatabaseRole.Primary || !server.Health.Track.IsEmpty;

    private static string TitleOf(BackendSettings backend, string server) => backend.Servers.First(each => each.Name == server).Title;

    private string DescribeRivals(BackendSettings backend)
    {
        var rivals = string.Join(", ", Primary.Rivals.Select(rival => TitleOf(backend, rival)));
        return Primary.Server is null
            ? $"Backend {name} has only a stale primary: {rivals}. Restore its successor, or set that to maint to give up its writes."
            : $"Backend {name} has a second primary: {rivals}. Only {TitleOf(backend, Primary.Server)} receives traffic. "
                + "Demote the wrong one, or set it to maint.";
    }

    private void Report(string kind, string? problem)
    {
        if (problem == _problems.GetValueOrDefault(kind))
            return;

        _problems[kind] = problem;
        if (problem is null)
        {
            services.Problems.Clear(kind, name);
            return;
        }

        services.Problems.Raise(kind, name, problem);
        log.Warning("{0}", problem);
    }
}
