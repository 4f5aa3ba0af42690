using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// A replica that is promoted beside a healthy primary may be its successor, or a copy for tests. If the primary still feeds another
/// replica, neither gets writes until an operator or the servers' roles decide. Part of <see cref="PromotedPrimary"/>. Pure.
/// </summary>
internal static class PrimaryContest
{
    // A failover tool may still react to a failure of the primary for this long.
    private static readonly TimeSpan FailureMemory = TimeSpan.FromMinutes(1);

    // The checks may need this long, in addition to their interval, to notice a failure that preceded the promotion.
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(3);

    public static PrimaryChoice Arbitrate(PrimaryChoice choice, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var primary = servers.FirstOrDefault(each => each.Name == choice.Latest);
        var hasFailed = primary?.Check is { Last.IsOwnLinkDown: false } and ({ State: HealthState.Down } or { Last.IsPortClosed: true });
        var next = hasFailed ? choice with { FailedAt = now } : choice;
        if (next.Contender is null && FindContender(next, primary, servers, now) is { } promoted)
            next = next with { Contender = promoted, ContestedAt = now };
        return next.Contender is null ? next : Resolve(next, primary, servers, now);
    }

    private static string? FindContender(
        PrimaryChoice choice, PrimaryCandidate? primary, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var isServing = primary is { IsPrimary: true } or { IsFull: true } && choice.Server == choice.Latest;
        if (primary is null || !isServing || now - choice.FailedAt < FailureMemory)
            return null;
        // A full primary does not report its replicas.
        var feeds = servers.Any(each => each.MayReplicateFrom(primary)
            || (primary.IsFull && each is { IsReplica: true, Check.Last.ReplicationSource: not null }));
        var promoted = servers.Where(each => PromotedPrimary.IsPromoted(choice, each) && !each.IsExcluded);
        return feeds ? promoted.FirstOrDefault(each => !choice.Stale.ContainsKey(each.Name))?.Name : null;
    }

    private static PrimaryChoice Resolve(
        PrimaryChoice choice, PrimaryCandidate? primary, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var ended = choice with { Contender = null, ContestedAt = null };
        if (servers.FirstOrDefault(each => each.Name == choice.Contender) is not { IsExcluded: false, IsReplica: false } contender)
            return ended;
        if (contender is { IsFull: false, Check: { State: HealthState.Down, Last.IsOwnLinkDown: false } })
            return ended with { Stale = choice.Stale.SetItem(contender.Name, long.MaxValue) };

        // A peer that writes to the contender has seen more.
        var hasWon = primary is not { IsExcluded: false, IsReplica: false }
            || choice.PeerVotes.Any(vote => vote.Server == contender.Name)
            || (primary is { IsPrimary: false, IsFull: false } && now - choice.ContestedAt < FailureDelay + primary.Interval)
            || (servers.Any(each => each.MayReplicateFrom(contender)) && !servers.Any(each => each.MayReplicateFrom(primary)));
        return hasWon
            ? ended with { Promotable = choice.Promotable.Add(contender.Name) }
            : choice with { Server = null, Rivals = [contender.Name] };
    }
}
