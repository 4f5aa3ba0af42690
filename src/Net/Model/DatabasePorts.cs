using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Model;

/// <summary>
/// The TCP ports of a VIP on which a connection counts as a session of another program's database. Such a VIP selects the machine that is
/// written to, so these connections must not stay on a previous owner.
/// </summary>
/// <param name="FollowsRole">True if the VIP requires a backend that checks a database's role.</param>
/// <param name="Frontends">The ports on which the node's own frontends serve the VIP. They choose the writer themselves.</param>
public sealed record DatabasePorts(bool FollowsRole, ImmutableSortedSet<int> Frontends)
{
    /// <summary>The ports of a VIP that follows a role: those above the system's services, and below Linux's ephemeral range.</summary>
    public const int MinPort = 1024, MaxPort = 32767;

    /// <summary>SQL Server, Oracle, MySQL, PostgreSQL, Redis, PgBouncer and MongoDB.</summary>
    public static readonly ImmutableArray<int> Usual = [1433, 1521, 3306, 5432, 6379, 6432, 27017];

    /// <summary>By VIP name. A VIP that keeps all connections, or none, has no entry.</summary>
    public static ImmutableDictionary<string, DatabasePorts> Of(NodeConfiguration settings)
    {
        var withRole = settings.Backends.Where(ChecksRole).Select(backend => backend.Name).ToHashSet();
        var binds = settings.Frontends.SelectMany(each => each.Binds).Where(bind => bind.Port is >= MinPort and <= MaxPort).ToList();
        return settings.Vips.Where(vip => vip is { HasDefaultDrain: true, MovesConnections: true, IsRelayed: true })
            .ToImmutableDictionary(vip => vip.Name, vip => new DatabasePorts(vip.Requires.Any(withRole.Contains), PortsOf(vip)));

        ImmutableSortedSet<int> PortsOf(VipSettings vip) => [.. binds.Where(bind => Serves(bind, vip)).Select(bind => bind.Port)];
    }

    public bool Contains(int port) => (FollowsRole ? port is >= MinPort and <= MaxPort : Usual.Contains(port)) && !Frontends.Contains(port);

    /// <summary>The nftables expression that matches the same ports. Null if there are none.</summary>
    internal string? FormatMatch()
    {
        if (FollowsRole)
            return $"tcp dport {MinPort}-{MaxPort}" + (Frontends.IsEmpty ? "" : $" tcp dport != {{ {string.Join(", ", Frontends)} }}");
        var ports = Usual.RemoveAll(Frontends.Contains);
        return ports.IsEmpty ? null : $"tcp dport {{ {string.Join(", ", ports)} }}";
    }

    private static bool ChecksRole(BackendSettings backend) =>
        backend.Servers.Append(backend.ServerDefaults).Any(server => backend.RoleOf(server) is { Required: not DatabaseRole.Any });

    private static bool Serves(IPEndPoint bind, VipSettings vip) =>
        vip.Addresses.Any(prefix => bind.Covers(new IPEndPoint(prefix.Address, bind.Port)));
}
