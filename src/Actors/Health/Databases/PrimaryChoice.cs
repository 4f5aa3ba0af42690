using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// The server that gets a backend's writes on this node, and what the node must remember to choose the next one. The rules are in
/// <see cref="ManagedPrimary"/>, <see cref="PromotedPrimary"/>, <see cref="WriterElection"/> and <see cref="ReplicationPair"/>. Immutable.
/// An upgrade passes the properties on by name.
/// </summary>
internal sealed record PrimaryChoice
{
    /// <summary>
    /// Replaces the seniority of a stale server until this node sees its successor as the primary. The failover may have been reversed
    /// while the node was stopped.
    /// </summary>
    public const long Unverified = long.MinValue;

    public static readonly PrimaryChoice None = new();

    public ImmutableArray<PrimaryVote> PeerVotes { get; init; } = [];

    /// <summary>The failovers that the peers know of, the latest first.</summary>
    public ImmutableArray<StalePrimary> PeerFailovers { get; init; } = [];

    /// <summary>True while the peers' first reports are expected.</summary>
    public bool AwaitsPeers { get; init; }

    public bool AwaitsFirstChecks { get; init; }

    /// <summary>The primary, which only the peers may be able to reach; null if there is none.</summary>
    public string? Server { get; init; }

    /// <summary>The other servers in service that report being the primary.</summary>
    public ImmutableArray<string> Rivals { get; init; } = [];

    /// <summary>This node's latest choice, which remains after its server has failed.</summary>
    public PrimaryVote? Own { get; init; }

    public ImmutableDictionary<string, PrimaryClaim> Claims { get; init; } = [];

    /// <summary>True if a failover manager or another backend names the primary.</summary>
    public bool IsManaged { get; init; }

    /// <summary>The replicas, and the servers that this node saw turn from a replica into a primary without choosing them.</summary>
    public ImmutableHashSet<string> Promotable { get; init; } = [];

    /// <summary>The replaced and the rejected primaries, each with the lowest seniority that it has had since.</summary>
    public ImmutableDictionary<string, long> Stale { get; init; } = [];

    /// <summary>The last seniority of the latest choice.</summary>
    public long? Seniority { get; init; }

    /// <summary>The promoted server that contests <see cref="Latest"/>; null if there is none.</summary>
    public string? Contender { get; init; }

    /// <summary>Null if this node has only adopted the contest.</summary>
    public DateTimeOffset? ContestedAt { get; init; }

    /// <summary>The last time at which the latest choice was down.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>The shared writer that this node has left without proof of its failure. Galera takes seconds to evict a member.</summary>
    public string? Predecessor { get; init; }

    /// <summary>True if the servers form a <see cref="ReplicationPair"/>.</summary>
    public bool IsPair { get; init; }

    /// <summary>The servers of a pair that must not take over, each with the time at which it fell behind, in Unix milliseconds.</summary>
    public ImmutableDictionary<string, long> Barred { get; init; } = [];

    /// <summary>The <see cref="StalePrimary.Lacks"/> of each barred server that has one.</summary>
    public ImmutableDictionary<string, string> Lacking { get; init; } = [];

    /// <inheritdoc cref="StalePrimary.Baseline"/>
    public string Baseline { get; init; } = "";

    /// <summary>The server that this node chose last, even if it has failed since.</summary>
    public string? Latest => Own?.Server;

    /// <summary>When <see cref="Latest"/> was chosen; 0 if there is none.</summary>
    public long ChosenAtUnixMs => Own?.SinceUnixMs ?? 0;

    /// <summary>True if this node or a peer has found that the writers share their data.</summary>
    public bool HasSharedWriters =>
        IsPair || Own?.Term is not null || Claims.Values.Any(claim => claim.IsShared) || PeerVotes.Any(vote => vote.Term is not null);

    /// <summary>True if a usable server has claimed to be the only primary.</summary>
    public bool HasExclusiveClaim => Claims.Values.Any(claim => !claim.IsShared);

    /// <summary>Chooses among servers of which only one may be the primary.</summary>
    public PrimaryChoice Next(IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now) =>
        servers.Any(each => each.IsManaged) ? ManagedPrimary.Next(this, servers, now) : PromotedPrimary.Next(this, servers, now);

    /// <summary>Adds an entry of <see cref="ListStale"/> from a peer or a file.</summary>
    public PrimaryChoice With(StalePrimary stale)
    {
        var isFailover = stale is { IsObserved: true, IsOfPair: false, IsContender: false };
        var next = Latest == stale.Successor && !isFailover
            ? this
            : this with { Own = new PrimaryVote(stale.Successor, stale.SinceUnixMs, stale.IsObserved), FailedAt = null, Baseline = "" };
        if (stale.IsOfPair)
            return next.WithPairEntry(stale);
        return stale.IsContender
            ? next with { Contender = stale.Server, Stale = Stale.Remove(stale.Server) }
            : next with { Stale = Stale.Remove(stale.Successor).SetItem(stale.Server, Unverified) };
    }

    /// <summary>Whether another server has taken a server's place, even if that one has failed since.</summary>
    public bool HasReplaced(string server) =>
        (Server ?? server) != server || Stale.ContainsKey(server) || Barred.ContainsKey(server) || Contender is not null;

    public IEnumerable<StalePrimary> ListStale(string backend)
    {
        if (Own is null)
            yield break;
        var entry = new StalePrimary(backend, "", Own.Server, Own.SinceUnixMs, Own.IsSuccessor);
        if (IsPair)
            yield return entry with { Baseline = Baseline };
        foreach (var server in Stale.Keys.Concat(Barred.Keys).Append(Contender ?? Own.Server).Where(server => server != Own.Server))
        {
            yield return entry with
            {
                Server = server,
                BarredAtUnixMs = Barred.TryGetValue(server, out var barredAt) ? barredAt : null,
                Lacks = Lacking.GetValueOrDefault(server),
                IsContender = server == Contender,
            };
        }
    }

    /// <summary>A failed probe says nothing about the role, so the last claim stands until the server is down.</summary>
    public PrimaryClaim? ClaimOf(PrimaryCandidate candidate)
    {
        if (candidate.Check is not { } result || !result.State.IsUsable())
            return null;
        return result.Last.Ok ? result.Last.Primary : result.Last.Primary ?? Claims.GetValueOrDefault(result.Server);
    }

    public ImmutableDictionary<string, PrimaryClaim> ClaimsOf(IEnumerable<PrimaryCandidate> servers) =>
        servers.Where(each => ClaimOf(each) is not null).ToImmutableDictionary(each => each.Name, each => ClaimOf(each)!);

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
        return IsPair && Server is null && !AwaitsFirstChecks && result.Last.Ok ? ReplicationPair.BehindText : null;
    }

    // Of two bars for one server, the later time and the later position count.
    private PrimaryChoice WithPairEntry(StalePrimary entry)
    {
        var pair = this with { IsPair = true, Barred = Barred.Remove(entry.Successor), Lacking = Lacking.Remove(entry.Successor) };
        if (entry.BarredAtUnixMs is not { } barredAt)
            return Baseline.Length > 0 ? pair : pair with { Baseline = entry.Baseline! };
        if (entry.Lacks is { } position && !LogPositions.Reach(Lacking.GetValueOrDefault(entry.Server, ""), position))
            pair = pair with { Lacking = pair.Lacking.SetItem(entry.Server, position) };
        return pair with { Barred = pair.Barred.SetItem(entry.Server, Math.Max(barredAt, Barred.GetValueOrDefault(entry.Server))) };
    }
}
