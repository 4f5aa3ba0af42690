using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Resolves <c>track</c> transitively, because a tracked server may track another.</summary>
internal static class TrackChains
{
    /// <summary>
    /// Returns the backends with each server's full chain of tracked servers filled in. If the chain is a cycle, it is cut off before the
    /// first repetition, so its last server has no check of its own.
    /// </summary>
    public static ImmutableArray<BackendSettings> Resolve(ImmutableArray<BackendSettings> backends)
    {
        var next = (from backend in backends
                    from server in backend.Servers
                    where !server.Health.Track.IsEmpty
                    select (Tracker: new ServerName(backend.Name, server.Name), Tracked: server.Health.Track[0]))
            .DistinctBy(pair => pair.Tracker) // Validation reports duplicate names later.
            .ToDictionary(pair => pair.Tracker, pair => pair.Tracked);
        var disabled = (from backend in backends
                        from server in backend.Servers
                        where server.Disabled
                        select new ServerName(backend.Name, server.Name)).ToHashSet();
        var roles = (from backend in backends
                     from server in backend.Servers
                     where backend.RoleOf(server) is not null
                     select (Name: new ServerName(backend.Name, server.Name), Role: backend.RoleOf(server)))
            .ToLookup(each => each.Name, each => each.Role);
        return [.. backends.Select(backend => backend with { Servers = [.. backend.Servers.Select(WithChain)] })];

        ServerSettings WithChain(ServerSettings server)
        {
            if (server.Health.Track.IsEmpty)
                return server;
            var chain = new List<ServerName> { server.Health.Track[0] };
            while (next.TryGetValue(chain[^1], out var further) && !chain.Contains(further))
                chain.Add(further);
            return server with
            {
                Health = server.Health with
                {
                    Track = [.. chain],
                    TrackedDisabled = [.. chain.Where(disabled.Contains)],
                    TrackedRole = roles[chain[^1]].FirstOrDefault(),
                },
            };
        }
    }
}
