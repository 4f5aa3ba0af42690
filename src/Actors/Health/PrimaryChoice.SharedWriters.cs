using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>The choice among writers that share their data. Every change costs the clients' sessions.</summary>
internal sealed partial record PrimaryChoice
{
    /// <summary>True if this node or a peer has found that the writers share their data.</summary>
    public bool HasSharedWriters =>
        IsPair || Own?.Term is not null || Claims.Values.Any(claim => claim.IsShared) || PeerVotes.Any(vote => vote.Term is not null);

    /// <summary>True if a usable server has claimed to be the only primary.</summary>
    public bool HasExclusiveClaim => Claims.Values.Any(claim => !claim.IsShared);

    /// <summary>True if the servers form a <see cref="ReplicationPair"/>.</summary>
    [JsonInclude]
    public bool IsPair { get; private init; }

    /// <summary>The servers of a pair that must not take over, each with the time at which it fell behind, in Unix milliseconds.</summary>
    public ImmutableDictionary<string, long> Barred { get; init; } = [];

    // The writer that this node has left without proof of its failure. Galera takes seconds to evict a dead member.
    [JsonInclude]
    private string? Predecessor { get; init; }

    /// <summary>Changes to the rules of a pair, and adds the servers that the peers have barred. Stale servers must catch up.</summary>
    public PrimaryChoice AsPair(DateTimeOffset now)
    {
        var pair = IsPair ? this : this with
        {
            IsPair = true,
            Claims = [],
            Stale = [],
            Barred = Stale.ToImmutableDictionary(each => each.Key, _ => now.ToUnixTimeMilliseconds()),
        };
        return PeerFailovers.Where(bar => bar.BarredAtUnixMs is not null).Aggregate(pair, (choice, bar) => choice.Adopt(bar));
    }

    /// <summary>Changes to the rules of a primary with replicas. The barred servers of a pair become stale.</summary>
    public PrimaryChoice AsOrdinary() => !IsPair ? this : this with
    {
        IsPair = false,
        Own = Own is null ? null : Own with { Term = null },
        Stale = Barred.ToImmutableDictionary(each => each.Key, _ => long.MaxValue),
        Barred = [],
    };

    /// <summary>Keeps the senior choice of all nodes while one of them can use it. Only then does this node choose another.</summary>
    public PrimaryChoice TakeTurns(List<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var next = this with
        {
            Claims = servers.Where(each => each.IsSharedWriter).ToImmutableDictionary(each => each.Name, each => ClaimOf(each)!),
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
        var keepsUsed = Server == Latest && eligible.Exists(each => each.Name == Server && each.IsSharedWriter);
        var peers = PeerVotes.Where(vote => eligible.Exists(each => each.Name == vote.Server)).ToList();
        // Clients need not wait until a writer that is down here has failed its last probes on the peers too.
        peers.RemoveAll(vote => vote.IsFailing && !next.Claims.ContainsKey(vote.Server));
        if (keepsUsed)
            return (next with { Own = Own! with { Term = Own.Term ?? 0 } }).Succeed(Predecessor, servers).Elect(peers, hasVote: true, now);
        if (peers.Count > 0)
            return next.Elect(peers, hasVote: false, now);
        if ((AwaitsPeers && Own is null && eligible.Count > 1) || eligible.Exists(IsAwaited))
            return next with { AwaitsFirstChecks = true };

        var usable = eligible.FindAll(each => each is { IsSharedWriter: true, IsBehind: false });
        // A server that is going down may share the writer's fault, such as this node's network or the check's account.
        var chosen = usable.Find(each => each.Name == Latest)
            ?? usable.Where(each => each.Check!.State == HealthState.Up).MinBy(each => each.Server.Backup);
        return chosen is null ? next : (next with { Server = chosen.Name, Own = CreateVote(chosen.Name, now) }).Succeed(Server, servers);
    }

    private static long ToValidTime(long unixMs) => Math.Clamp(unixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    // While a node uses a writer, the votes decide which is the latest.
    private PrimaryChoice Adopt(StalePrimary bar)
    {
        if (bar.Successor == Latest)
            return Barred.ContainsKey(bar.Server) ? this : With(bar);
        var isLater = bar.SinceUnixMs > ChosenAtUnixMs && PeerVotes.All(vote => vote.Server == bar.Successor);
        return Own is null || isLater ? With(bar) : this;
    }

    // A new choice is younger than the previous one, even if this node's clock is behind that of the peer that made it.
    private PrimaryVote CreateVote(string server, DateTimeOffset now) =>
        new(server, ToValidTime(Math.Max(now.ToUnixTimeMilliseconds(), ChosenAtUnixMs + 1)), IsSuccessor: false) { Term = Own?.Term ?? 0 };

    /// <summary>Begins a new term once it is certain that every node has to leave the previous writer.</summary>
    private PrimaryChoice Succeed(string? previous, List<PrimaryCandidate> servers) => servers.Find(each => each.Name == previous) switch
    {
        { IsExcluded: true } or { HasFailed: true } => this with { Own = Own! with { Term = Own.Term + 1, IsSuccessor = true } },
        { IsSharedWriter: false } => this with { Predecessor = previous },
        _ => this,
    };

    private PrimaryChoice Elect(List<PrimaryVote> peers, bool hasVote, DateTimeOffset now)
    {
        var votes = hasVote ? [Own!, .. peers] : peers;
        // All nodes must apply the same rule. A peer has no term if it has not recognized a pair, as in release 0.12.
        var server = peers.Exists(vote => vote.Term is null) ? PrimaryVote.Count(votes)! : PrimaryVote.FindSenior(votes)!.Server;
        var senior = PrimaryVote.FindSenior(votes.Where(vote => vote.Server == server && vote.Term is not null)) ?? CreateVote(server, now);
        return this with
        {
            Server = server,
            Own = senior with { Node = "", IsFailing = false, SinceUnixMs = ToValidTime(senior.SinceUnixMs) },
            Predecessor = server == Latest && senior.Term == Own!.Term ? Predecessor : null,
        };
    }
}
