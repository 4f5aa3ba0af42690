using System.Collections.Immutable;
using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Chooses the primary that a failover manager names, or for reads, that of the backend for writes. Earlier failovers do not count. Pure.
/// </summary>
internal static class ManagedPrimary
{
    public static PrimaryChoice Next(PrimaryChoice choice, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var chosen = Choose(servers, choice);
        return Appoint(choice, chosen, now) with
        {
            Rivals = [.. servers.Where(each => each.ClaimsPrimary && !each.IsExcluded && each.Name != chosen).Select(each => each.Name)],
            // A result without a code is that of a peer, which has made its own choice.
            Claims = servers.Where(each => each.Check is { } result && result.State.IsUsable())
                .Where(each => chosen is not null || each.Check?.Last.Code != ProbeCode.Unknown)
                .ToImmutableDictionary(each => each.Name, each => choice.ClaimOf(each) ?? new PrimaryClaim(0, now)),
        };
    }

    /// <summary>Takes the primary of the backend for writes, which also warns of a second one.</summary>
    public static PrimaryChoice Follow(
        PrimaryChoice choice, FollowedPrimary followed, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var chosen = servers.FirstOrDefault(each => each.Server.Address == followed.Address)?.Name;
        return Appoint(choice, chosen, now) with
        {
            Claims = choice.ClaimsOf(servers),
            IsManaged = !followed.IsPending,
            AwaitsFirstChecks = followed.IsPending,
        };
    }

    private static PrimaryChoice Appoint(PrimaryChoice choice, string? server, DateTimeOffset now)
    {
        var since = server == choice.Latest ? choice.ChosenAtUnixMs : now.ToUnixTimeMilliseconds();
        return new PrimaryChoice
        {
            IsManaged = true,
            PeerVotes = choice.PeerVotes,
            PeerFailovers = choice.PeerFailovers,
            Server = server,
            Own = server is null ? null : new PrimaryVote(server, since, IsSuccessor: false),
        };
    }

    /// <summary>Returns the primary, which this node may be unable to reach, or null.</summary>
    private static string? Choose(IReadOnlyList<PrimaryCandidate> servers, PrimaryChoice current)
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
