using HaActors.Actors.Intent;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Actors.Discovery;

/// <summary>
/// Combines the configured, added and discovered servers of each backend. If names collide, they take precedence in that order.
/// </summary>
internal static class EffectiveServers
{
    public static NodeConfiguration Compute(NodeConfiguration configured, OperatorIntent intent, DiscoveredServers discovered)
    {
        return configured.Backends.Any(IsDynamic)
            ? configured with { Backends = [.. configured.Backends.Select(backend => IsDynamic(backend) ? Combine(backend) : backend)] }
            : configured;

        bool IsDynamic(BackendSettings backend) => backend.Discovery is not null || NamesOf(backend).Any(intent.Servers.Contains);

        // Commands from before balance = user must not change the hosts of mail users.
        static string[] NamesOf(BackendSettings backend) => backend switch
        {
            { Balance: BalanceAlgorithm.User } => [],
            { SharesServersOf: { } pool } => [backend.Name, pool],
            _ => [backend.Name],
        };

        BackendSettings Combine(BackendSettings backend)
        {
            var added = NamesOf(backend).SelectMany(name => intent.Servers[name])
                .Where(entry => entry.Kind == IntentKey.AddedServer).Select(entry => entry.Value);
            var found = backend.Discovery is null ? [] : discovered.GetLists(backend.Name).SelectMany(list => list.Servers);
            var others = added.Concat(found).Select(line => ServerEntry.Parse(line).ToSettings(backend.ServerDefaults));
            return backend with
            {
                Servers = [.. backend.Servers.Select(WithAddress).Concat(others).DistinctBy(server => server.Name)],
                IsDiscoveryPending = backend.Discovery is not null && discovered.Find(backend.Name, configured.Node.Name) is null,
            };

            ServerSettings WithAddress(ServerSettings server) =>
                NamesOf(backend).Select(name => intent.ValueOf(new IntentKey(IntentKey.ServerAddress, $"{name}/{server.Name}")))
                    .FirstOrDefault(value => value is { Length: > 0 }) is { } address
                && server.AddressPosition == 0 && ServerEntry.TryParse(address) is { } target
                    ? server with { Host = target.Host, Port = target.Port }
                    : server;
        }
    }

    /// <summary>Returns the backends in both settings whose servers or discovery state differ. Such changes need no reload.</summary>
    public static IEnumerable<BackendSettings> FindChangedBackends(NodeConfiguration before, NodeConfiguration after) =>
        from old in before.Backends
        join next in after.Backends on old.Name equals next.Name
        where !ReferenceEquals(old, next)
        where old.IsDiscoveryPending != next.IsDiscoveryPending || !old.Servers.Select(KeyOf).SequenceEqual(next.Servers.Select(KeyOf))
        select next;

    private static (string, string, int, int, bool, int?, string?, string?) KeyOf(ServerSettings server) =>
        (server.Name, server.Address, server.Weight, server.MaxConnections, server.Backup, server.Priority, server.DnsName, server.Node);
}
