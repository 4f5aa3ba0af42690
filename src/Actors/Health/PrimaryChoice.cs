using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>A server that may be the primary of its backend.</summary>
/// <param name="Check">Null before its first check.</param>
/// <param name="IsExcluded">True if an operator or its agent has taken it out of service.</param>
internal sealed record PrimaryCandidate(ServerSettings Server, HealthMessages.ServerChecked? Check, bool IsExcluded)
{
    public bool IsReplica => Check?.Last.Code == ProbeCode.L7ROLE;

    /// <summary>True if the server is usable and its last probe found a primary.</summary>
    public bool IsPrimary => Check is { Last: { Ok: true, Primary: not null } } && Check.State.IsUsable();
}

/// <summary>
/// Chooses one of the servers that report being a backend's primary. A former primary that returns does so until it is demoted, and then
/// discards the writes that it has accepted. The choice therefore stays until its server fails or the peers outvote it. Immutable.
/// </summary>
internal sealed record PrimaryChoice
{
    public static readonly PrimaryChoice None = new();

    public ImmutableArray<PrimaryVote> PeerVotes { get; init; } = [];

    /// <summary>The server that the previous program used last. It decides a tie in the first choice.</summary>
    public string? Preferred { get; init; }

    /// <summary>The primary, which only the peers may be able to reach; null if there is none.</summary>
    [JsonInclude]
    public string? Server { get; private init; }

    /// <summary>The other servers in service that report being the primary.</summary>
    [JsonInclude]
    public ImmutableArray<string> Rivals { get; private init; } = [];

    // This node's latest choice, which remains after its server has failed.
    [JsonInclude]
    private PrimaryVote? Own { get; init; }

    [JsonInclude]
    private ImmutableDictionary<string, PrimaryClaim> Claims { get; init; } = [];

    // The replicas, and the servers that this node saw turn from a replica into a primary without choosing them.
    [JsonInclude]
    private ImmutableHashSet<string> Promotable { get; init; } = [];

    [JsonInclude]
    private bool AwaitsFirstChecks { get; init; }

    public PrimaryChoice Next(IReadOnlyList<PrimaryCandidate> servers, DateTimeOffset now)
    {
        var claims = servers.Where(each => ClaimOf(each) is not null)
            .ToImmutableDictionary(each => each.Server.Name, each => ClaimOf(each)!);
        var promotable = servers.Where(each => each.IsReplica || (IsPromoted(each) && each.Server.Name != Server));
        var next = new PrimaryChoice
        {
            PeerVotes = PeerVotes,
            Preferred = Own is null ? Preferred : null,
            Own = Own,
            Claims = claims,
            Promotable = [.. promotable.Select(each => each.Server.Name)],
        };
        if (claims.IsEmpty)
            return next;

        var eligible = servers.Where(each => !each.IsExcluded && !each.IsReplica).ToList();
        // After a promotion, one failure ends the old primary's turn. It could otherwise restart before it counts as down, and stay.
        if (eligible.Exists(IsPromoted))
            eligible.RemoveAll(each => each.Server.Name == Server && !each.IsPrimary && !PeerVotes.Any(vote => vote.Server == Server));
        var claimants = eligible.Select(each => each.Server).Where(server => claims.ContainsKey(server.Name)).ToList();
        var current = Own is not null && Own.Server == Server && claims.ContainsKey(Own.Server) ? Own : null;
        var votes = current is null ? PeerVotes : PeerVotes.Add(current);
        var elected = PrimaryVote.Count(votes.Where(vote => eligible.Exists(each => each.Server.Name == vote.Server)));
        if (elected is null && eligible.Exists(next.IsAwaited))
            return next with { AwaitsFirstChecks = true };

        var chosen = elected ?? claimants
            .MinBy(each => (-claims[each.Name].Seniority, each.Name != next.Preferred, each.Backup, claims[each.Name].StartedAt))?.Name;
        var own = Own;
        if (chosen is not null && chosen != current?.Server && claims.ContainsKey(chosen))
            own = new PrimaryVote(chosen, now.ToUnixTimeMilliseconds(), IsSuccessor: elected is null && (Own?.Server ?? chosen) != chosen);
        var rivals = eligible.Where(each => each.IsPrimary).Select(each => each.Server.Name).Where(name => name != chosen);
        return next with { Server = chosen, Rivals = [.. rivals], Own = own };
    }

    /// <summary>Returns a server's check result as it counts for the backend.</summary>
    public HealthMessages.ServerChecked Apply(HealthMessages.ServerChecked result)
    {
        if (!Claims.ContainsKey(result.Server))
            return result;

        // The claim changes with every probe, and would make each result look new.
        var last = result.Last with { Primary = null };
        if (Server is null)
            return result with { State = AwaitsFirstChecks ? HealthState.Starting : result.State, Last = last };
        if (result.Server != Server)
        {
            if (last.Ok)
                last = last with { Code = ProbeCode.L7ROLE, Detail = $"second primary beside {Server}" };
            return result with { State = HealthState.Standby, Last = last };
        }

        if (Own!.IsSuccessor && last.Ok)
            last = last with { Detail = last.Detail + PrimaryVote.SuccessorSuffix };
        return result with { Last = last, Since = DateTimeOffset.FromUnixTimeMilliseconds(Own.SinceUnixMs) };
    }

    // The first probes of a program may time out. That must not cost the preferred server its turn before it counts as down.
    private bool IsAwaited(PrimaryCandidate candidate) => candidate.Check is null or { Last.Code: ProbeCode.Unknown }
        || (candidate.Server.Name == Preferred && candidate.Check.State == HealthState.Starting);

    private bool IsPromoted(PrimaryCandidate candidate) => candidate.IsPrimary && Promotable.Contains(candidate.Server.Name);

    // A failed probe says nothing about the role, so the last claim stands until the server is down.
    private PrimaryClaim? ClaimOf(PrimaryCandidate candidate)
    {
        if (candidate.Check is not { } result || !result.State.IsUsable())
            return null;
        return result.Last.Ok ? result.Last.Primary : Claims.GetValueOrDefault(result.Server);
    }
}
