using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>
/// Chooses one of the servers that report being a backend's primary. With a failover manager, <see cref="ManagedPrimary"/> decides.
/// Otherwise it is one whose promotion this node observes, or else the one that most nodes use. Any other primary is then stale, because
/// it lacks the chosen one's writes. For writers that share their data, see <see cref="TakeTurns"/>. Immutable.
/// </summary>
internal sealed partial record PrimaryChoice
{
    public static readonly PrimaryChoice None = new();

    // Replaces the seniority of a stale server until this node sees its successor as the primary. The failover may have been reversed
    // while the node was stopped.
    private const long Unverified = long.MinValue;

    // How long the peers may need to report a promotion, in addition to the interval of their probes.
    private static readonly TimeSpan PeerDelay = TimeSpan.FromSeconds(10);

    public ImmutableArray<PrimaryVote> PeerVotes { get; init; } = [];

    /// <summary>The failovers that the peers know of, the latest first.</summary>
    public ImmutableArray<StalePrimary> PeerFailovers { get; init; } = [];

    /// <summary>True while the peers' first reports are expected.</summary>
    public bool AwaitsPeers { get; init; }

    /// <summary>The primary, which only the peers may be able to reach; null if there is none.</summary>
    [JsonInclude]
    public string? Server { get; private init; }

    /// <summary>The other servers in service that report being the primary.</summary>
    [JsonInclude]
    public ImmutableArray<string> Rivals { get; private init; } = [];

    /// <summary>The server that this node chose last, even if it has failed since.</summary>
    public string? Latest => Own?.Server;

    /// <summary>When <see cref="Latest"/> was chosen; 0 if there is none.</summary>
    public long ChosenAtUnixMs => Own?.SinceUnixMs ?? 0;

    [JsonInclude]
    public bool IsManaged { get; private init; }

    // This node's latest choice, which remains after its server has failed.
    [JsonInclude]
    private PrimaryVote? Own { get; init; }

    [JsonInclude]
    private ImmutableDictionary<string, PrimaryClaim> Claims { get; init; } = [];

    // The replicas, and the servers that this node saw turn from a replica into a primary without choosing them.
    [JsonInclude]
    private ImmutableHashSet<string> Promotable { get; init; } = [];

    // The replaced and the rejected primaries, each with the lowest seniority that it has had since.
    [JsonInclude]
    private ImmutableDictionary<string, long> Stale { get; init; } = [];

    // The last seniority of the latest choice.
    [JsonInclude]
    private long? Seniority { get; init; }

    [JsonInclude]
    private bool AwaitsFirstChecks { get; init; }

    public PrimaryChoice Next(IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now) => servers.Any(each => each.IsManaged)
        ? FollowManager(servers, now)
        : PeerFailovers.Aggregate(this, (choice, stale) => choice.HasMissed(stale, servers) ? choice.With(stale) : choice)
            .Evaluate(servers, now);

    /// <summary>Adds an entry of <see cref="ListStale"/> from a peer or a file.</summary>
    public PrimaryChoice With(StalePrimary stale)
    {
        var isFailover = stale is { IsObserved: true, BarredAtUnixMs: null, IsContender: false };
        var next = Latest == stale.Successor && !isFailover
            ? this
            : this with { Own = new PrimaryVote(stale.Successor, stale.SinceUnixMs, stale.IsObserved), FailedAt = null };
        if (stale.BarredAtUnixMs is { } barredAt)
            return next with { IsPair = true, Barred = Barred.Remove(stale.Successor).SetItem(stale.Server, barredAt) };
        return stale.IsContender
            ? next with { Contender = stale.Server, Stale = Stale.Remove(stale.Server) }
            : next with { Stale = Stale.Remove(stale.Successor).SetItem(stale.Server, Unverified) };
    }

    /// <summary>Whether another server has taken a server's place, even if that one has failed since.</summary>
    public bool HasReplaced(string server) =>
        (Server ?? server) != server || Stale.ContainsKey(server) || Barred.ContainsKey(server) || Contender is not null;

    public IEnumerable<StalePrimary> ListStale(string backend) => Own is null
        ? []
        : Stale.Keys.Concat(Barred.Keys).Append(Contender ?? Own.Server).Where(server => server != Own.Server)
            .Select(server => new StalePrimary(backend, server, Own.Server, Own.SinceUnixMs, Own.IsSuccessor)
            {
                BarredAtUnixMs = Barred.TryGetValue(server, out var barredAt) ? barredAt : null,
                IsContender = server == Contender,
            });

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result)
    {
        if (!Claims.TryGetValue(result.Server, out var claim))
            return result;

        // The claim changes with every probe, and would make each result look new.
        var last = result.Last with { Primary = null };
        if (IsManaged && result.Server != Server)
            return result with { State = HealthState.Standby, Last = last.Ok ? last with { Code = ProbeCode.L7ROLE } : last };
        if (last.IsRoleAssumed)
            last = last with { Detail = $"last primary; {last.Detail}" };
        if (FindReasonToWait(result) is { } reason)
            return result with { State = HealthState.Standby, Last = last with { Code = ProbeCode.L7ROLE, Detail = reason } };
        if (Server is null && claim.IsShared && !last.Ok && !AwaitsFirstChecks)
            return result with { State = HealthState.Down, Last = last };
        if (Server is null)
            return result with { State = AwaitsFirstChecks ? HealthState.Starting : result.State, Last = last };
        if (result.Server != Server)
        {
            if (last.Ok && claim.IsShared)
                last = last with { Code = ProbeCode.L7ROLE, Detail = "spare writer", Standing = PrimaryStanding.Spare };
            else if (last.Ok)
                last = last with { Code = ProbeCode.L7ROLE, Detail = "second primary" };
            return result with { State = HealthState.Standby, Last = last };
        }

        if (Own!.IsSuccessor && last.Ok)
            last = last with { Detail = $"{last.Detail} after a failover" };
        if (last.Ok || claim.IsShared)
            last = last with { Standing = Own.IsSuccessor ? PrimaryStanding.Successor : PrimaryStanding.Chosen };
        return result with { Last = last with { WriterTerm = Own.Term }, Since = DateTimeOffset.FromUnixTimeMilliseconds(Own.SinceUnixMs) };
    }

    private string? FindReasonToWait(HealthMessages.ServerChecked result)
    {
        if (Contender is not null)
            return "one of two primaries; an operator must choose";
        if (Server is null && Stale.ContainsKey(result.Server))
            return "stale primary";
        var isBehind = Barred.ContainsKey(result.Server) || (IsPair && Server is null && !AwaitsFirstChecks);
        return isBehind && result.Last.Ok && result.Server != Server ? "behind the last writer" : null;
    }

    private PrimaryChoice FollowManager(IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var chosen = ManagedPrimary.Choose(servers, this);
        var since = chosen == Latest ? ChosenAtUnixMs : now.ToUnixTimeMilliseconds();
        return new PrimaryChoice
        {
            IsManaged = true,
            PeerVotes = PeerVotes,
            PeerFailovers = PeerFailovers,
            Server = chosen,
            Own = chosen is null ? null : new PrimaryVote(chosen, since, IsSuccessor: false),
            Rivals = [.. servers.Where(each => each.ClaimsPrimary && !each.IsExcluded && each.Name != chosen).Select(each => each.Name)],
            // A result without a code is that of a peer, which has made its own choice.
            Claims = servers.Where(each => each.Check is { } result && result.State.IsUsable())
                .Where(each => chosen is not null || each.Check?.Last.Code != ProbeCode.Unknown)
                .ToImmutableDictionary(each => each.Name, each => ClaimOf(each) ?? new PrimaryClaim(0, now)),
        };
    }

    private bool HasMissed(StalePrimary stale, IReadOnlyList<PrimaryCandidate> servers)
    {
        if (stale.BarredAtUnixMs is not null)
            return false;
        // Without a failover, the entry is no reason to leave another primary.
        var isAgreed = (Latest ?? stale.Successor) == stale.Successor;
        if (stale.IsContender)
            return isAgreed && Contender is null;
        if (!stale.IsObserved && !isAgreed)
            return false;
        // While a peer uses the server, the votes decide.
        if (Stale.ContainsKey(stale.Server) || Promotable.Contains(stale.Server) || PeerVotes.Any(vote => vote.Server == stale.Server))
            return false;
        if (Own is { IsSuccessor: true } && Own.Server != stale.Successor && Own.SinceUnixMs >= stale.SinceUnixMs)
            return false;
        return servers.Any(each => each.Name == stale.Server && !each.IsReplica)
            && servers.Any(each => each.Name == stale.Successor && each is { IsReplica: false, IsExcluded: false });
    }

    private PrimaryChoice Evaluate(IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var seesSuccessor = servers.Any(each => each.Name == Latest && each.IsPrimary);
        var next = this with
        {
            Claims = servers.Where(each => ClaimOf(each) is not null).ToImmutableDictionary(each => each.Name, each => ClaimOf(each)!),
            Promotable = [.. servers.Where(IsPromotable).Select(each => each.Name)],
            Stale = servers.Where(each => StaysStale(each, servers, now) || IsRestartedReplica(each, servers))
                .ToImmutableDictionary(each => each.Name, each => LowestSeniorityOf(each, seesSuccessor)),
            Own = Own is null ? null : Own with { Term = null },
            Rivals = [],
            IsManaged = false,
            AwaitsFirstChecks = false,
        };
        next = next.Arbitrate(servers, now);
        if (next.Contender is not null)
            return next;
        return next.Claims.IsEmpty ? next with { Server = null } : next.Choose([.. servers.Where(each => !each.IsExcluded)], now);
    }

    // Such a server may only have lost its settings, and its data. A later timeline proves a promotion.
    private bool IsRestartedReplica(PrimaryCandidate server, IReadOnlyList<PrimaryCandidate> servers) =>
        server is { IsPrimary: true, Check.Last.Primary: { HasRestarted: true } claim } && !(claim.Seniority > Seniority)
        && server.Name != Latest && !PeerVotes.Any(vote => vote.Server == server.Name)
        && servers.Any(each => each.Name == Latest && each is { IsExcluded: false, IsReplica: false });

    private PrimaryChoice Choose(List<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var eligible = servers.FindAll(each => !each.IsReplica && !Stale.ContainsKey(each.Name));
        var appointed = FindPromoted(eligible);
        var current = Own is not null && Own.Server == Server && Claims.ContainsKey(Own.Server) ? Own : null;
        var votes = current is null ? PeerVotes : PeerVotes.Add(current);
        var elected = appointed is null ? PrimaryVote.Count(votes.Where(vote => eligible.Exists(each => each.Name == vote.Server))) : null;
        // Any server that is not a replica may have taken over while this node was stopped.
        var needsPeers = AwaitsPeers && Own is null && eligible.Count > 1;
        if (appointed is null && elected is null && (needsPeers || eligible.Exists(IsAwaited)))
            return this with { Server = null, AwaitsFirstChecks = true };

        // A replica of MySQL is writable unless it has read_only.
        var hasOrigin = eligible.Exists(each => each.Check?.Last.Pair is { HasReplicated: false });
        var chosen = appointed?.Name ?? elected ?? eligible.Where(each => Claims.ContainsKey(each.Name))
            .OrderBy(each => hasOrigin && each.Check!.Last.Pair?.IsApplying == true)
            .ThenBy(each => (-Claims[each.Name].Seniority, each.Server.Backup, Claims[each.Name].StartedAt)).FirstOrDefault()?.Name;
        // A node may follow its peers to a writer that it cannot reach.
        var isShared = chosen is not null && Claims.GetValueOrDefault(chosen)?.IsShared != false;
        var rivals = servers.FindAll(each => each.IsPrimary && each.Name != chosen && !(isShared && each.IsSharedWriter));
        var next = this with { Server = chosen, Rivals = [.. rivals.Select(each => each.Name)] };
        if (chosen is null || !Claims.TryGetValue(chosen, out var claim))
            return next;

        // Beside a primary that is going down, a rival may be its successor.
        var isServing = !claim.IsShared && servers.Find(each => each.Name == chosen) is { IsPrimary: true } or { IsFull: true };
        var replaced = rivals
            .Where(each => appointed is not null || isServing || (!IsPromoted(each) && ClaimOf(each)?.Seniority < claim.Seniority))
            .Select(each => each.Name);
        var isSuccessor = (Latest ?? chosen) != chosen;
        // A predecessor that is a replica already has its successor's data, and may be promoted again before the next update.
        if (isSuccessor && appointed is not null && !servers.Exists(each => each.Name == Latest && each.IsReplica))
            replaced = replaced.Append(Latest!);
        // A successor keeps the time of its failover through an outage or a restart, because that time ranks it against the peers' choices.
        var keepsVote = chosen == Latest && (current is not null || (Own!.IsSuccessor && !Stale.IsEmpty));
        return next with
        {
            Own = keepsVote ? Own : new PrimaryVote(chosen, now.ToUnixTimeMilliseconds(), isSuccessor && elected is null),
            Promotable = Promotable.Remove(chosen),
            Seniority = claim.Seniority,
            FailedAt = chosen == Latest ? FailedAt : null,
            Stale = Stale.AddRange(replaced.Except(Stale.Keys)
                .Select(name => KeyValuePair.Create(name, Claims.GetValueOrDefault(name)?.Seniority ?? long.MaxValue))),
        };
    }

    // A replica that restarts as a primary may be empty. It replaces no primary that is in use.
    private PrimaryCandidate? FindPromoted(List<PrimaryCandidate> eligible)
    {
        var hasPrimary = eligible.Exists(each =>
            (each.Name == Server && each.IsPrimary) || (!IsPromoted(each) && PeerVotes.Any(vote => vote.Server == each.Name)));
        return eligible.Find(each => IsPromoted(each) && !(hasPrimary && Claims[each.Name].HasRestarted));
    }

    private bool IsPromotable(PrimaryCandidate server) => server.IsReplica
        || (Promotable.Contains(server.Name) && !server.IsExcluded && (server.IsPrimary || KeepsRunning(server.Check)));

    // A promotion can break the probe that is running, so single failures do not count. A full server is down and then rises, but runs.
    private static bool KeepsRunning(HealthMessages.ServerChecked? result) =>
        result is { State: HealthState.Standby or HealthState.GoingUp } or { Last.Refusal.Kind: RefusalKind.Full };

    private bool StaysStale(PrimaryCandidate server, IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        if (!Stale.TryGetValue(server.Name, out var seniority) || server.IsReplica)
            return false;
        // An operator gives up the successor by setting it to maint, or by removing it.
        if (servers.FirstOrDefault(each => each.Name == Latest) is not { IsExcluded: false } successor)
            return false;
        if (successor.ReplicatesFrom(server, servers))
            return false;

        // Only the latest failover outweighs a peer's choice. Two nodes could otherwise keep different primaries.
        var votes = PeerVotes.Where(vote => vote.Server == server.Name).ToList();
        if (votes.Exists(vote => !Own!.IsSuccessor || (vote.IsSuccessor && vote.SinceUnixMs > Own.SinceUnixMs)))
            return false;

        var leadsAgain = seniority == Unverified
            ? server.IsPrimary && !servers.Any(other => other.Name != server.Name && (other.IsPrimary || IsAwaited(other)))
            : ClaimOf(server)?.Seniority > seniority;
        var isPromotionUndone = successor.IsReplica && (votes.Count > 0 || leadsAgain);
        // If most nodes never left the server, the promotion took place on the smaller side of a partition.
        var isOutvoted = 2 * votes.Count > PeerVotes.Length + 1
            && now - DateTimeOffset.FromUnixTimeMilliseconds(Own!.SinceUnixMs) > PeerDelay + server.Interval;
        return !isPromotionUndone && !isOutvoted;
    }

    private long LowestSeniorityOf(PrimaryCandidate server, bool seesSuccessor)
    {
        var known = Stale.GetValueOrDefault(server.Name, long.MaxValue);
        var current = ClaimOf(server)?.Seniority ?? long.MaxValue;
        return known == Unverified && seesSuccessor ? current : Math.Min(known, current);
    }

    private static bool IsAwaited(PrimaryCandidate candidate) => candidate.Check is null or { Last.Code: ProbeCode.Unknown };

    private bool IsPromoted(PrimaryCandidate candidate) =>
        candidate is { IsPrimary: true, IsSharedWriter: false } && Promotable.Contains(candidate.Server.Name);

    // A failed probe says nothing about the role, so the last claim stands until the server is down.
    private PrimaryClaim? ClaimOf(PrimaryCandidate candidate)
    {
        if (candidate.Check is not { } result || !result.State.IsUsable())
            return null;
        return result.Last.Ok ? result.Last.Primary : result.Last.Primary ?? Claims.GetValueOrDefault(result.Server);
    }
}
