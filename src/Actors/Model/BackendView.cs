using System.Collections.Immutable;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Model;

/// <summary>A backend as this node sees it.</summary>
/// <param name="Title">The site and path that it serves, or else its name.</param>
public sealed record BackendView(string Name, string Title, ImmutableArray<ServerView> Servers)
{
    /// <summary>The name of the site that it belongs to, or empty.</summary>
    public string Site { get; init; } = "";

    /// <summary>The names of the sites, services and frontends that need it.</summary>
    public ImmutableArray<string> Entries { get; init; } = [];

    /// <summary>For a login service, the backends of the sites and paths that depend on it.</summary>
    public ImmutableArray<string> Guards { get; init; } = [];

    /// <summary>True for a path that only repeats the servers of its site.</summary>
    public bool SharesServers { get; init; }

    /// <summary>False if clients that need it arrive at a node that has no server or folder for it.</summary>
    public bool ServesClients { get; init; }

    /// <summary>True if all its servers have a check.</summary>
    public bool IsChecked { get; init; }

    /// <summary>True if this node has seen a request succeed on any node, after the last failures.</summary>
    public bool IsWorking { get; init; }

    /// <summary>When it last saw that, in Unix milliseconds; 0 for never.</summary>
    public long SucceededAt { get; init; }

    /// <inheritdoc cref="ServiceMap.IsMonitored"/>
    public bool IsMonitored { get; init; }

    /// <summary>Null if its requests have not failed lately.</summary>
    public Downtime? Downtime { get; init; }

    /// <summary>True if it has a server for its clients even if all fail their checks: by <c>fail-open</c>, or a slow one.</summary>
    public bool FailsOpen { get; init; }

    /// <inheritdoc cref="BackendSettings.MayBeEmpty"/>
    public bool MayBeEmpty { get; init; }

    /// <inheritdoc cref="RouteSettings.FallsBack"/>
    public bool FallsBack { get; init; }

    /// <summary>True if its check requires a database that takes writes.</summary>
    public bool NeedsPrimary { get; init; }

    /// <summary>True with <c>balance = user</c>, where each server has its own share of the users.</summary>
    public bool PlacesUsers { get; init; }

    /// <summary>True if it has no server for clients, and the operator expects that.</summary>
    public bool IsUnused => MayBeEmpty && IsEmpty && !FallsBack;

    /// <summary>True if it has servers, and none gets clients or may get them after its first check.</summary>
    public bool IsEmpty => !FailsOpen && !Servers.IsEmpty
        && !Servers.Any(server => server.Condition is ServerCondition.Usable or ServerCondition.Starting);
}

/// <summary>A server of one backend as this node sees it.</summary>
/// <param name="Since">When its health last changed.</param>
public sealed record ServerView(string Name, string Address, HealthState Health, ServerCondition Condition, DateTimeOffset Since)
{
    /// <inheritdoc cref="ServerSettings.Node"/>
    public string? Node { get; init; }

    /// <summary>True if this node has chosen it as the database's primary.</summary>
    public bool IsPrimary { get; init; }

    /// <inheritdoc cref="PrimaryStanding.Spare"/>
    public bool IsSpareWriter { get; init; }

    /// <inheritdoc cref="PrimaryStanding.Behind"/>
    public bool IsBehindWriter { get; init; }

    /// <summary>One for each reachable node that sees it down.</summary>
    public ImmutableArray<FailedCheck> FailedChecks { get; init; } = [];

    /// <summary>True if it is down on any node, and has not been taken out of service.</summary>
    public bool IsDead => Condition == ServerCondition.Down
        || (!FailedChecks.IsEmpty && Condition is not (ServerCondition.Draining or ServerCondition.Maintenance));

    /// <summary>True if the operator wrote only its address, and the name is generated.</summary>
    public bool IsNamedByAddress => ServerSettings.IsGeneratedName(Name, Address);
}

/// <summary>The check by which one node has found a server down.</summary>
public sealed record FailedCheck(string Node, string Detail, DateTimeOffset Since)
{
    /// <summary>The detail while the server has passed fewer checks than <c>rise</c>.</summary>
    public const string Returning = "it responds again, and must pass more checks";

    public ProbeCode Code { get; init; }

    /// <summary>True if the port is closed. A peer reports only the code and the system's text.</summary>
    public bool IsRefused => Code == ProbeCode.L4CON && Detail.Contains("refused", StringComparison.Ordinal);

    public bool HasNoResponse => !IsRefused && Code is ProbeCode.L4CON or ProbeCode.L4TOUT or ProbeCode.L6TOUT or ProbeCode.L7TOUT;
}
