using System.Net;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Selects the servers of a backend that accept new connections. Pure.</summary>
public static class PoolBuilder
{
    /// <summary>
    /// Builds the pool from the usable active servers, or only the local ones if the backend prefers them. If no active server is usable,
    /// it uses the first usable backup, or all backups if so configured (HAProxy <c>option allbackups</c>). Servers that are usable but not
    /// selected, or draining, still accept their sticky sessions.
    /// </summary>
    /// <param name="own">This node's address. A server counts as local if it has this address or a loopback address.</param>
    public static ServerPool Build(BackendSettings backend, IEnumerable<ServerCandidate> servers, IPAddress own)
    {
        var all = servers.ToList();
        var usable = all.Where(server => server.IsUsable && !server.RefusesStickyClients).ToList();
        var open = usable.Where(server => server.AcceptsNewSessions && server.Canary is null).ToList();
        var canaries = usable.FindAll(server => server.AcceptsNewSessions && server.Canary is not null);
        // A mail check can take 12 s to fail, so new clients do not wait for the fall count.
        if (open.Exists(server => server.State == HealthState.Up))
            open.RemoveAll(server => server.State == HealthState.GoingDown && backend.CheckOf(server.Settings)?.Probe is MailProbeSettings);
        var active = open.Where(server => !server.Settings.Backup).ToList();
        var local = backend.PreferLocal
            ? active.Where(server => IPAddress.IsLoopback(server.Address!) || server.Address!.Equals(own)).ToList()
            : [];
        var chosen = local.Count > 0 && !backend.Balancing.Spill ? local : active;
        if (chosen.Count == 0)
            chosen = backend.Balancing.AllBackups ? open : SelectBackups(open);
        var regular = chosen.Select(server => ToPoolServer(server, overflow: local.Count > 0 && !local.Contains(server)));
        return new ServerPool(backend, [.. regular, .. canaries.Select(server => ToPoolServer(server, overflow: false))])
        {
            Canary = canaries.FirstOrDefault()?.Canary,
            Members = backend.Servers,
            SelectsByRole = backend.Servers.Any(server => backend.CheckOf(server)?.Probe.Role is not null),
            Unresponsive = [.. all.Where(IsUnresponsive).Select(server => server.Settings.Name)],
            Undecided = [.. all.Where(IsUndecided).Select(server => server.Settings.Name)],
            Drained = [.. all.Where(IsDrained).Select(server => server.Settings.Name)],
            BoundOnly =
            [
                .. usable.Except<ServerCandidate>([.. chosen, .. canaries], ReferenceEqualityComparer.Instance)
                    .Select(server => ToPoolServer(server, overflow: false)),
            ],
        };
    }

    private static bool IsUnresponsive(ServerCandidate server) =>
        server is { State: HealthState.Down, IsSlow: false, IsOwnLinkDown: false }
        && server.CheckCode is not (null or ProbeCode.L7STS or ProbeCode.L7RSP);

    private static bool IsDrained(ServerCandidate server) => ServerConditions.Of(server.State, server.Admin, server.Weight)
        is ServerCondition.Draining or ServerCondition.Maintenance or ServerCondition.NoWeight;

    private static bool IsUndecided(ServerCandidate server) =>
        server.Admin == AdminState.Ready && server is { State: HealthState.Starting } or { State: HealthState.Up, Address: null };

    /// <summary>The backups with the best SRV priority (RFC 2782), or else the first one.</summary>
    private static List<ServerCandidate> SelectBackups(List<ServerCandidate> backups) =>
        backups.Min(server => server.Settings.Priority) is { } best
            ? backups.FindAll(server => server.Settings.Priority == best)
            : [.. backups.Take(1)];

    private static PoolServer ToPoolServer(ServerCandidate server, bool overflow) =>
        new(server.Settings, server.Address!) { Weight = server.Weight, Overflow = overflow, IsCanary = server.Canary is not null };
}

/// <summary>A server and its current state.</summary>
/// <param name="Address">Null if its host has not been resolved.</param>
/// <param name="Admin">The state set by operators.</param>
/// <param name="Weight">The effective weight, 0-256.</param>
public sealed record ServerCandidate(ServerSettings Settings, HealthState State, IPAddress? Address, AdminState Admin, int Weight)
{
    /// <summary>The result of the last check; null if there was none, or if something else determines the state.</summary>
    public ProbeCode? CheckCode { get; init; }

    /// <summary>True if the server passes its check, but only after the timeout.</summary>
    public bool IsSlow { get; init; }

    /// <inheritdoc cref="ProbeResult.IsOwnLinkDown"/>
    public bool IsOwnLinkDown { get; init; }

    /// <inheritdoc cref="ProbeResult.IsHeldBack"/>
    public bool IsHeldBack { get; init; }

    /// <summary>The share of the backend's canaries, if the server is one.</summary>
    public CanaryShare? Canary { get; init; }

    /// <summary>True for a drained server that has not passed as a canary.</summary>
    public bool RefusesStickyClients { get; init; }

    /// <summary>Whether the server is up or unchecked, has an address, and is not in maintenance.</summary>
    public bool IsUsable => State.IsUsable() && Address is not null && Admin != AdminState.Maint;

    /// <summary>
    /// Whether the server accepts non-sticky sessions. As in HAProxy, a server accepts none if its weight is 0 or its check reports
    /// draining.
    /// </summary>
    public bool AcceptsNewSessions => ServerConditions.Of(State, Admin, Weight) == ServerCondition.Usable;
}
