using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>Chooses the primary of a backend that has a failover manager. Earlier failovers do not count. Pure.</summary>
internal static class ManagedPrimary
{
    /// <summary>Returns the primary, which this node may be unable to reach, or null.</summary>
    public static string? Choose(IReadOnlyList<PrimaryCandidate> servers, PrimaryChoice current)
    {
        // Two servers are confirmed until the next probe of the old primary.
        var confirmed = servers.Where(each => each.Manager == ManagerOpinion.Confirmed)
            .MaxBy(each => (each.Check?.Last.Ok, each.Check?.Since));
        if (confirmed is not null)
            return confirmed.Name;

        var possible = servers.Where(each => each is { IsReplica: false, IsDenied: false, IsExcluded: false }).ToList();
        var votes = current.PeerVotes.Where(vote => possible.Exists(each => each.Name == vote.Server)).ToList();
        // A peer may still reach the manager.
        if (votes.Where(vote => vote.IsConfirmed).MaxBy(vote => (vote.Server == current.Server, vote.SinceUnixMs)) is { } relayed)
            return relayed.Server;

        return possible.Find(each => IsSupported(each) && !IsContradicted(each))?.Name;

        bool IsSupported(PrimaryCandidate server) => server.Name == current.Server
            || (server.IsPrimary && (server.IsAloneAmong(servers) || votes.Exists(vote => vote.Server == server.Name)));

        // A second primary that the manager has already overruled is no news.
        bool IsContradicted(PrimaryCandidate server) => server.Manager == ManagerOpinion.Doubted
            || votes.Exists(vote => vote.Server != server.Name && vote.SinceUnixMs > current.ChosenAtUnixMs)
            || possible.Exists(other =>
                other.Name != server.Name && other.IsPrimary && !(server.Name == current.Server && current.Rivals.Contains(other.Name)));
    }
}
