using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Host.Config;

/// <summary>Follows <c>track</c> from server to server, as the one that is tracked may track another in its turn.</summary>
internal static class TrackChains
{
    /// <summary>The same backends, with all that each server follows instead of the one that its block names. A circle ends where it would begin
    /// again, at a server without a check.</summary>
    public static ImmutableArray<BackendSettings> Follow(ImmutableArray<BackendSettings> backends)
    {
        var next = (from backend in backends
                    from server in backend.Servers
                    where !server.Health.Track.IsEmpty
                    select (Tracker: new ServerName(backend.Name, server.Name), Tracked: server.Health.Track[0]))
            .DistinctBy(pair => pair.Tracker) // Validation reports duplicate names later.
            .ToDictionary(pair => pair.Tracker, pair => pair.Tracked);
        var disabled = (from backend in backends from server in backend.Servers where server.Disabled select new ServerName(backend.Name, server.Name)).ToHashSet();
        return [.. backends.Select(backend => backend with { Servers = [.. backend.Servers.Select(Followed)] })];

        ServerSettings Followed(ServerSettings server)
        {
            if (server.Health.Track.IsEmpty)
                return server;
            var chain = new List<ServerName> { server.Health.Track[0] };
            while (next.TryGetValue(chain[^1], out var further) && !chain.Contains(further))
                chain.Add(further);
            return server with { Health = server.Health with { Track = [.. chain], TrackedDisabled = [.. chain.Where(disabled.Contains)] } };
        }
    }
}
