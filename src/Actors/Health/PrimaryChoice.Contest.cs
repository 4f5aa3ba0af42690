using System.Text.Json.Serialization;
using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>
/// A replica that is promoted beside a healthy primary may be its successor, or a copy for tests. If the primary still feeds another
/// replica, neither gets writes until an operator or the servers' roles decide.
/// </summary>
internal sealed partial record PrimaryChoice
{
    // A failover tool may still react to a failure of the primary for this long.
    private static readonly TimeSpan FailureMemory = TimeSpan.FromMinutes(1);

    // The checks may need this long, in addition to their interval, to notice a failure that preceded the promotion.
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(3);

    /// <summary>The promoted server that contests <see cref="Latest"/>; null if there is none.</summary>
    [JsonInclude]
    public string? Contender { get; private init; }

    // Null if this node has only adopted the contest.
    [JsonInclude]
    private DateTimeOffset? ContestedAt { get; init; }

    // The last time at which the latest choice was down.
    [JsonInclude]
    private DateTimeOffset? FailedAt { get; init; }

    private PrimaryChoice Arbitrate(IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var primary = servers.FirstOrDefault(each => each.Name == Latest);
        var hasFailed = primary?.Check is { Last.IsOwnLinkDown: false } and ({ State: HealthState.Down } or { Last.IsPortClosed: true });
        var next = hasFailed ? this with { FailedAt = now } : this;
        if (Contender is null && next.FindContender(primary, servers, now) is { } promoted)
            next = next with { Contender = promoted, ContestedAt = now };
        return next.Contender is null ? next : next.Resolve(primary, servers, now);
    }

    private string? FindContender(PrimaryCandidate? primary, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        if (primary is not ({ IsPrimary: true } or { IsFull: true }) || Server != Latest || now - FailedAt < FailureMemory)
            return null;
        // A full primary does not report its replicas.
        var feeds = servers.Any(each => each.MayReplicateFrom(primary)
            || (primary.IsFull && each is { IsReplica: true, Check.Last.ReplicationSource: not null }));
        return feeds ? servers.FirstOrDefault(each => IsPromoted(each) && !each.IsExcluded && !Stale.ContainsKey(each.Name))?.Name : null;
    }

    private PrimaryChoice Resolve(PrimaryCandidate? primary, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var ended = this with { Contender = null, ContestedAt = null };
        if (servers.FirstOrDefault(each => each.Name == Contender) is not { IsExcluded: false, IsReplica: false } contender)
            return ended;
        if (contender is { IsFull: false, Check: { State: HealthState.Down, Last.IsOwnLinkDown: false } })
            return ended with { Stale = Stale.SetItem(contender.Name, long.MaxValue) };

        // A peer that writes to the contender has seen more, or runs release 0.12.
        var hasWon = primary is not { IsExcluded: false, IsReplica: false }
            || PeerVotes.Any(vote => vote.Server == contender.Name)
            || (primary is { IsPrimary: false, IsFull: false } && now - ContestedAt < FailureDelay + primary.Interval)
            || (servers.Any(each => each.MayReplicateFrom(contender)) && !servers.Any(each => each.MayReplicateFrom(primary)));
        return hasWon ? ended with { Promotable = Promotable.Add(contender.Name) } : this with { Server = null, Rivals = [contender.Name] };
    }
}
