using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Chooses the primary of a backend without a failover manager: one whose promotion this node observes, or else the one that most nodes
/// use. Any other primary is then stale, because it lacks the chosen one's writes. Pure.
/// </summary>
internal static class PromotedPrimary
{
    // How long the peers may need to report a promotion, in addition to the interval of their probes.
    private static readonly TimeSpan PeerDelay = TimeSpan.FromSeconds(10);

    public static PrimaryChoice Next(PrimaryChoice before, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var choice = before.PeerFailovers.Aggregate(before, (known, stale) => HasMissed(known, stale, servers) ? known.With(stale) : known);
        var seesSuccessor = servers.Any(each => each.Name == choice.Latest && each.IsPrimary);
        var next = choice with
        {
            Claims = choice.ClaimsOf(servers),
            Promotable = [.. servers.Where(each => IsPromotable(choice, each)).Select(each => each.Name)],
            Stale = servers.Where(each => StaysStale(choice, each, servers, now) || IsRestartedReplica(choice, each, servers))
                .ToImmutableDictionary(each => each.Name, each => LowestSeniorityOf(choice, each, seesSuccessor)),
            Own = choice.Own is null ? null : choice.Own with { Term = null },
            Rivals = [],
            IsManaged = false,
            AwaitsFirstChecks = false,
        };
        next = PrimaryContest.Arbitrate(next, servers, now);
        if (next.Contender is not null)
            return next;
        return next.Claims.IsEmpty ? next with { Server = null } : Choose(next, [.. servers.Where(each => !each.IsExcluded)], now);
    }

    public static bool IsPromoted(PrimaryChoice choice, PrimaryCandidate server) =>
        server is { IsPrimary: true, IsSharedWriter: false } && choice.Promotable.Contains(server.Name);

    private static bool HasMissed(PrimaryChoice choice, StalePrimary stale, IReadOnlyList<PrimaryCandidate> servers)
    {
        if (stale.IsOfPair)
            return false;
        // Without a failover, the entry is no reason to leave another primary.
        var isAgreed = (choice.Latest ?? stale.Successor) == stale.Successor;
        if (stale.IsContender)
            return isAgreed && choice.Contender is null;
        if (!stale.IsObserved && !isAgreed)
            return false;
        // While a peer uses the server, the votes decide.
        if (choice.Stale.ContainsKey(stale.Server) || choice.Promotable.Contains(stale.Server) || HasVote(choice, stale.Server))
            return false;
        if (choice.Own is { IsSuccessor: true } own && own.Server != stale.Successor && own.SinceUnixMs >= stale.SinceUnixMs)
            return false;
        return servers.Any(each => each.Name == stale.Server && !each.IsReplica)
            && servers.Any(each => each.Name == stale.Successor && each is { IsReplica: false, IsExcluded: false });
    }

    private static bool HasVote(PrimaryChoice choice, string server) => choice.PeerVotes.Any(vote => vote.Server == server);

    // Such a server may only have lost its settings, and its data. A later timeline proves a promotion.
    private static bool IsRestartedReplica(PrimaryChoice choice, PrimaryCandidate server, IReadOnlyList<PrimaryCandidate> servers) =>
        server is { IsPrimary: true, Check.Last.Primary: { HasRestarted: true } claim } && !(claim.Seniority > choice.Seniority)
        && server.Name != choice.Latest && !HasVote(choice, server.Name)
        && servers.Any(each => each.Name == choice.Latest && each is { IsExcluded: false, IsReplica: false });

    private static PrimaryChoice Choose(PrimaryChoice choice, List<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var (own, latest, claims, stale) = (choice.Own, choice.Latest, choice.Claims, choice.Stale);
        var eligible = servers.FindAll(each => !each.IsReplica && !stale.ContainsKey(each.Name));
        var appointed = FindPromoted(choice, eligible);
        var current = own is not null && own.Server == choice.Server && claims.ContainsKey(own.Server) ? own : null;
        var votes = current is null ? choice.PeerVotes : choice.PeerVotes.Add(current);
        var elected = appointed is null ? PrimaryVote.Count(votes.Where(vote => eligible.Exists(each => each.Name == vote.Server))) : null;
        // Any server that is not a replica may have taken over while this node was stopped.
        var needsPeers = choice.AwaitsPeers && own is null && eligible.Count > 1;
        if (appointed is null && elected is null && (needsPeers || eligible.Exists(each => each.IsAwaited)))
            return choice with { Server = null, AwaitsFirstChecks = true };

        // A replica of MySQL is writable unless it has read_only.
        var hasOrigin = eligible.Exists(each => each.Check?.Last.Pair is { HasReplicated: false });
        var chosen = appointed?.Name ?? elected ?? eligible.Where(each => claims.ContainsKey(each.Name))
            .OrderBy(each => hasOrigin && each.Check!.Last.Pair?.IsApplying == true)
            .ThenBy(each => (-claims[each.Name].Seniority, each.Server.Backup, claims[each.Name].StartedAt)).FirstOrDefault()?.Name;
        // A node may follow its peers to a writer that it cannot reach.
        var isShared = chosen is not null && claims.GetValueOrDefault(chosen)?.IsShared != false;
        var rivals = servers.FindAll(each => each.IsPrimary && each.Name != chosen && !(isShared && each.IsSharedWriter));
        var next = choice with { Server = chosen, Rivals = [.. rivals.Select(each => each.Name)] };
        if (chosen is null || !claims.TryGetValue(chosen, out var claim))
            return next;

        // Beside a primary that is going down, a rival may be its successor.
        var isServing = !claim.IsShared && servers.Find(each => each.Name == chosen) is { IsPrimary: true } or { IsFull: true };
        var replaced = rivals.Where(each => appointed is not null || isServing || IsJunior(each)).Select(each => each.Name);
        var isSuccessor = (latest ?? chosen) != chosen;
        // A predecessor that is a replica already has its successor's data, and may be promoted again before the next update.
        if (isSuccessor && appointed is not null && !servers.Exists(each => each.Name == latest && each.IsReplica))
            replaced = replaced.Append(latest!);
        // A successor keeps the time of its failover through an outage or a restart, because that time ranks it against the peers' choices.
        var keepsVote = chosen == latest && (current is not null || (own!.IsSuccessor && !stale.IsEmpty));
        return next with
        {
            Own = keepsVote ? own : new PrimaryVote(chosen, now.ToUnixTimeMilliseconds(), isSuccessor && elected is null),
            Promotable = choice.Promotable.Remove(chosen),
            Seniority = claim.Seniority,
            FailedAt = chosen == latest ? choice.FailedAt : null,
            Stale = stale.AddRange(replaced.Except(stale.Keys)
                .Select(name => KeyValuePair.Create(name, claims.GetValueOrDefault(name)?.Seniority ?? long.MaxValue))),
        };

        bool IsJunior(PrimaryCandidate rival) => !IsPromoted(choice, rival) && choice.ClaimOf(rival)?.Seniority < claim.Seniority;
    }

    // A replica that restarts as a primary may be empty. It replaces no primary that is in use.
    private static PrimaryCandidate? FindPromoted(PrimaryChoice choice, List<PrimaryCandidate> eligible)
    {
        var hasPrimary = eligible.Exists(each =>
            (each.Name == choice.Server && each.IsPrimary) || (!IsPromoted(choice, each) && HasVote(choice, each.Name)));
        return eligible.Find(each => IsPromoted(choice, each) && !(hasPrimary && choice.Claims[each.Name].HasRestarted));
    }

    private static bool IsPromotable(PrimaryChoice choice, PrimaryCandidate server) => server.IsReplica
        || (choice.Promotable.Contains(server.Name) && !server.IsExcluded && (server.IsPrimary || KeepsRunning(server)));

    // A promotion can break the probe that is running, so single failures do not count. A full server is down and then rises, but runs.
    private static bool KeepsRunning(PrimaryCandidate server) =>
        server.IsFull || server.Check is { State: HealthState.Standby or HealthState.GoingUp };

    private static bool StaysStale(
        PrimaryChoice choice, PrimaryCandidate server, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        if (!choice.Stale.TryGetValue(server.Name, out var seniority) || server.IsReplica)
            return false;
        // An operator gives up the successor by setting it to maint, or by removing it.
        if (servers.FirstOrDefault(each => each.Name == choice.Latest) is not { IsExcluded: false } successor)
            return false;
        if (successor.ReplicatesFrom(server, servers))
            return false;

        // Only the latest failover outweighs a peer's choice. Two nodes could otherwise keep different primaries.
        var own = choice.Own!;
        var votes = choice.PeerVotes.Where(vote => vote.Server == server.Name).ToList();
        if (votes.Exists(vote => !own.IsSuccessor || (vote.IsSuccessor && vote.SinceUnixMs > own.SinceUnixMs)))
            return false;

        var leadsAgain = seniority == PrimaryChoice.Unverified
            ? server.IsPrimary && !servers.Any(other => other.Name != server.Name && (other.IsPrimary || other.IsAwaited))
            : choice.ClaimOf(server)?.Seniority > seniority;
        var isPromotionUndone = successor.IsReplica && (votes.Count > 0 || leadsAgain);
        // If most nodes never left the server, the promotion took place on the smaller side of a partition.
        var isOutvoted = 2 * votes.Count > choice.PeerVotes.Length + 1
            && now - DateTimeOffset.FromUnixTimeMilliseconds(own.SinceUnixMs) > PeerDelay + server.Interval;
        return !isPromotionUndone && !isOutvoted;
    }

    private static long LowestSeniorityOf(PrimaryChoice choice, PrimaryCandidate server, bool seesSuccessor)
    {
        var known = choice.Stale.GetValueOrDefault(server.Name, long.MaxValue);
        var current = choice.ClaimOf(server)?.Seniority ?? long.MaxValue;
        return known == PrimaryChoice.Unverified && seesSuccessor ? current : Math.Min(known, current);
    }
}
