using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Lets the nodes agree on one of several <see cref="SharedWriters"/>, of Galera or of a pair. Every change costs the clients' sessions.
/// Pure.
/// </summary>
internal static class WriterElection
{
    /// <summary>Keeps the senior choice of all nodes while one of them can use it. Only then does this node choose another.</summary>
    public static PrimaryChoice Next(PrimaryChoice choice, List<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var next = choice with
        {
            Claims = choice.ClaimsOf(servers.Where(each => each.IsSharedWriter)),
            Server = null,
            Predecessor = null,
            Promotable = [],
            Contender = null,
            Rivals = [],
            IsManaged = false,
            AwaitsFirstChecks = false,
        };
        if (next.Claims.IsEmpty)
            return next;

        next = next with { Stale = [] };
        var eligible = servers.FindAll(each => !each.IsExcluded && !each.IsReplica);
        var keepsUsed = choice.Server == choice.Latest && eligible.Exists(each => each.Name == choice.Server && each.IsSharedWriter);
        var peers = choice.PeerVotes.Where(vote => eligible.Exists(each => each.Name == vote.Server)).ToList();
        // Clients need not wait until a writer that is down here has failed its last probes on the peers too.
        peers.RemoveAll(vote => vote.IsFailing && !next.Claims.ContainsKey(vote.Server));
        if (keepsUsed)
        {
            var kept = next with { Own = choice.Own! with { Term = choice.Own.Term ?? 0 } };
            return Elect(Succeed(kept, choice.Predecessor, servers), peers, hasVote: true, now);
        }

        if (peers.Count > 0)
            return Elect(next, peers, hasVote: false, now);
        // The stored writer of a pair may be outdated.
        var isFirst = choice.Own is null || choice is { IsPair: true, Server: null };
        if ((choice.AwaitsPeers && isFirst && eligible.Count > 1) || eligible.Exists(each => each.IsAwaited))
            return next with { AwaitsFirstChecks = true };
        return Choose(choice, next, servers, eligible, now);
    }

    /// <summary>A new choice is younger than the previous one, even if this node's clock is behind that of the peer that made it.</summary>
    public static PrimaryVote CreateVote(PrimaryChoice choice, string server, DateTimeOffset now) =>
        new(server, ToValidTime(Math.Max(now.ToUnixTimeMilliseconds(), choice.ChosenAtUnixMs + 1)), IsSuccessor: false)
        {
            Term = choice.Own?.Term ?? 0,
        };

    private static long ToValidTime(long unixMs) => Math.Clamp(unixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    private static PrimaryChoice Choose(
        PrimaryChoice before, PrimaryChoice next, List<PrimaryCandidate> servers, List<PrimaryCandidate> eligible, DateTimeOffset now)
    {
        var usable = eligible.FindAll(each => each is { IsSharedWriter: true, IsBehind: false });
        // A server that is going down may share the writer's fault, such as this node's network or the check's account.
        var chosen = usable.Find(each => each.Name == before.Latest)
            ?? usable.Where(each => each.Check!.State == HealthState.Up).MinBy(each => each.Server.Backup);
        // The successor in a pair may first have to apply its relay log. That is still the same failover.
        var previous = before.IsPair ? before.Server ?? before.Predecessor : before.Server;
        if (chosen is null)
            return before.IsPair ? next with { Predecessor = previous } : next;
        return Succeed(next with { Server = chosen.Name, Own = CreateVote(before, chosen.Name, now) }, previous, servers);
    }

    /// <summary>Begins a new term once it is certain that every node has to leave the previous writer.</summary>
    private static PrimaryChoice Succeed(PrimaryChoice choice, string? previous, List<PrimaryCandidate> servers) =>
        servers.Find(each => each.Name == previous) switch
        {
            { IsExcluded: true } or { HasFailed: true } =>
                choice with { Own = choice.Own! with { Term = choice.Own.Term + 1, IsSuccessor = true } },
            { IsSharedWriter: false } => choice with { Predecessor = previous },
            _ => choice,
        };

    private static PrimaryChoice Elect(PrimaryChoice choice, List<PrimaryVote> peers, bool hasVote, DateTimeOffset now)
    {
        var votes = hasVote ? [choice.Own!, .. peers] : peers;
        // All nodes must apply the same rule. A peer has no term if it has not recognized a pair.
        var server = peers.Exists(vote => vote.Term is null) ? PrimaryVote.Count(votes)! : PrimaryVote.FindSenior(votes)!.Server;
        var senior = PrimaryVote.FindSenior(votes.Where(vote => vote.Server == server && vote.Term is not null))
            ?? CreateVote(choice, server, now);
        return choice with
        {
            Server = server,
            Own = senior with { Node = "", IsFailing = false, HasTakenOver = false, SinceUnixMs = ToValidTime(senior.SinceUnixMs) },
            Predecessor = server == choice.Latest && senior.Term == choice.Own!.Term ? choice.Predecessor : null,
        };
    }
}
