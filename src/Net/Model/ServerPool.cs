using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Serialization;

namespace HaActors.Net.Model;

/// <summary>A backend's settings and its currently usable servers. Immutable; the loops swap the reference.</summary>
public sealed record ServerPool : BackendPolicy
{
    /// <summary>Creates a pool with the settings of a backend.</summary>
    public ServerPool(BackendPolicy backend, ImmutableArray<PoolServer> servers)
        : base(backend) => Servers = servers;

    /// <summary>Creates a pool with default settings.</summary>
    [JsonConstructor]
    public ServerPool(string name, BalanceAlgorithm balance, ImmutableArray<PoolServer> servers)
        : base(name, balance) => Servers = servers;

    /// <summary>The usable servers, in configuration order. If there are none, new connections are reset.</summary>
    public ImmutableArray<PoolServer> Servers { get; init; }

    /// <summary>Servers that accept only sessions bound to them by persistence, because they are draining or have weight 0.</summary>
    public ImmutableArray<PoolServer> BoundOnly { get; init; } = [];

    /// <summary>Servers that are down by their check but may have restarted since. A request tries them rather than wait.</summary>
    public ImmutableArray<PoolServer> Restarting { get; init; } = [];

    /// <summary>True if a server is missing from the pool only because it did not accept connections, so that it may soon return.</summary>
    public bool AwaitsRestart { get; init; }

    /// <summary>The names of the servers that are down and whose host may be dead. Their connections get short keepalives.</summary>
    public ImmutableArray<string> Unresponsive { get; init; } = [];

    /// <summary>The names of the servers that are missing only because they await their first lookup or check.</summary>
    public ImmutableArray<string> Undecided { get; init; } = [];

    /// <summary>The names of the servers that are draining, in maintenance or without weight.</summary>
    public ImmutableArray<string> Drained { get; init; } = [];

    /// <summary>All servers of the backend, including unusable ones. The data plane may discard the state of any other server.</summary>
    public ImmutableArray<ServerSettings> Members { get; init; } = [];

    /// <summary>The revision that introduced the backend's settings. Pools of the same revision differ only in their servers.</summary>
    public int Revision { get; init; }

    /// <summary>True if checks select servers by database role. A server that has left the pool may then work in another role.</summary>
    public bool SelectsByRole { get; init; }

    /// <summary>True if TCP sessions may go to a backup before the checks have failed, as those of mail and DNS.</summary>
    public bool HasIndependentSessions { get; init; }

    /// <summary>True between two writers of a database. TCP sessions then wait, even for an empty pool, and reach no server.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The share of the servers with <see cref="PoolServer.IsCanary"/>; null if there are none.</summary>
    public CanaryShare? Canary { get; init; }

    /// <summary>
    /// Takes the state of the servers that a pool of a later configuration uses alike. The other servers keep their last state, and no
    /// server is added, because this pool's guards say nothing about it.
    /// </summary>
    public ServerPool WithHealthOf(ServerPool later)
    {
        var common = Members.IntersectBy(later.Members.Select(server => server.Membership()), server => server.Membership())
            .ExceptBy(later.Undecided, server => server.Name).ToDictionary(server => server.Name);
        var others = Others(Servers).ToList();
        // A backup must not stand in for a server that only the later configuration takes out of service.
        var chosen = Common(later.Servers).Where(server => !server.Backup || others.Count == 0).ToList();
        // A backend with one primary must not get two.
        ImmutableArray<PoolServer> servers = SelectsByRole && chosen.Count > 0 ? [.. chosen] : [.. others, .. chosen];
        // A usable server stays in service if only a server of the later configuration has displaced it.
        if (servers.IsEmpty && !later.Servers.IsEmpty)
            servers = [.. Servers.IntersectBy(later.BoundOnly.Select(server => server.Name), server => server.Name)];
        var positions = Members.Index().ToDictionary(each => each.Item.Name, each => each.Index);
        var usable = Others(BoundOnly).Concat(Common(later.Servers)).Concat(Common(later.BoundOnly));
        return this with
        {
            Servers = [.. servers.OrderBy(server => positions.GetValueOrDefault(server.Name))],
            BoundOnly = [.. usable.ExceptBy(servers.Select(server => server.Name), server => server.Name)],
            Restarting = [.. Others(Restarting), .. Common(later.Restarting)],
            Canary = later.Canary,
            AwaitsRestart = AwaitsRestart || later.AwaitsRestart,
            IsPaused = later.IsPaused,
            Unresponsive = [.. Unresponsive.Except(common.Keys), .. later.Unresponsive.Where(common.ContainsKey)],
        };

        IEnumerable<PoolServer> Others(ImmutableArray<PoolServer> own) => own.Where(server => !common.ContainsKey(server.Name));

        IEnumerable<PoolServer> Common(ImmutableArray<PoolServer> theirs) =>
            from server in theirs
            where common.ContainsKey(server.Name)
            select new PoolServer(common[server.Name], server.Endpoint.Address)
            {
                Weight = server.Weight,
                MaxConnections = server.MaxConnections,
                Overflow = server.Overflow,
                IsSpare = server.IsSpare,
                IsCanary = server.IsCanary,
            };
    }

    /// <summary>Compares the server lists by content.</summary>
    public bool Equals(ServerPool? other) =>
        base.Equals(other) && Servers.SequenceEqual(other.Servers) && BoundOnly.SequenceEqual(other.BoundOnly)
        && Unresponsive.SequenceEqual(other.Unresponsive) && Revision == other.Revision && Members.SequenceEqual(other.Members)
        && Undecided.SequenceEqual(other.Undecided) && Drained.SequenceEqual(other.Drained) && IsPaused == other.IsPaused
        && HasIndependentSessions == other.HasIndependentSessions && Canary == other.Canary
        && Restarting.SequenceEqual(other.Restarting) && AwaitsRestart == other.AwaitsRestart && SelectsByRole == other.SelectsByRole;

    public override int GetHashCode() => HashCode.Combine(Name, Servers.Length);
}

/// <summary>
/// One usable server: its settings, with the weight and maxconn that it has now. The code that builds the pool has already filtered the
/// servers by health, admin state, and the backup and prefer-local settings.
/// </summary>
public sealed record PoolServer : ServerSettings
{
    /// <param name="address">The host's current address.</param>
    public PoolServer(ServerSettings settings, IPAddress address)
        : base(settings) => Endpoint = new IPEndPoint(address, settings.Port);

    /// <summary>Creates a server with default settings.</summary>
    /// <param name="weight">1-256; 0 only in <see cref="ServerPool.BoundOnly"/>.</param>
    [JsonConstructor]
    public PoolServer(string name, IPEndPoint endpoint, int weight)
        : base(name, endpoint.Address.ToString(), endpoint.Port, weight, Backup: false) => Endpoint = endpoint;

    public IPEndPoint Endpoint { get; }

    /// <summary>True if the server gets new sessions only while the others are full or unavailable.</summary>
    public bool Overflow { get; init; }

    /// <summary>True for a server of <see cref="ServerPool.BoundOnly"/> that may stand in for the others, such as a backup.</summary>
    public bool IsSpare { get; init; }

    /// <summary>True if the server gets only <see cref="ServerPool.Canary"/> of the new clients.</summary>
    public bool IsCanary { get; init; }
}
