using System.Collections.Immutable;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Model;

/// <summary>What one node's checks say about a mail host. The numeric values are part of the wire format.</summary>
public enum HostHealth
{
    /// <summary>There is no result yet.</summary>
    Unknown = 0,
    Down = 1,

    /// <summary>Down for long enough to leave.</summary>
    Failed = 2,
    Up = 3,

    /// <summary>Up for long enough to return.</summary>
    Proven = 4,
}

/// <summary>One mail host, as one node sees it.</summary>
public sealed record HostView(string Host, HostHealth Health, bool IsDrained);

/// <summary>A node's part in the placement of mail users. It travels in the node's report.</summary>
/// <param name="Offer">The rules of the node's own configuration. Null while it starts.</param>
/// <param name="Placement">The one that it has adopted or stored; null if there is none.</param>
/// <param name="Hosts">Empty while the node does not know its servers.</param>
public sealed record MailboxReport(RulesOffer? Offer, MailboxPlacement? Placement, ImmutableArray<HostView> Hosts) : INodeMessage
{
    public static readonly MailboxReport Starting = new(null, null, []);

    /// <summary>True if its workers follow a placement; false if it has only a stored one.</summary>
    public bool IsServing { get; init; }

    /// <summary>True once its workers have closed all sessions that <see cref="Placement"/> does not allow.</summary>
    public bool IsEnforced { get; init; }

    /// <summary>From the deciding node: the other nodes whose reports it has considered.</summary>
    public ImmutableArray<string> Followers { get; init; } = [];

    /// <summary>False if its own rules hash the domain, and from a node of release 0.12.</summary>
    public bool MayIgnoreDomain { get; init; }

    /// <summary>The sessions that the process has closed as misplaced.</summary>
    public long Closed { get; init; }

    /// <summary>Validates a report from a peer.</summary>
    public bool IsValid() =>
        Offer?.IsValid() != false
        && Placement?.IsValid() != false
        && Hosts is { IsDefault: false, Length: <= MailboxRules.MaxHosts }
        && Hosts.All(view => view is not null && RulesCodec.IsPlainName(view.Host))
        && !Followers.IsDefault;

    public bool Equals(MailboxReport? other) =>
        other is not null
        && (Offer, Placement, Closed) == (other.Offer, other.Placement, other.Closed)
        && (IsServing, IsEnforced, MayIgnoreDomain) == (other.IsServing, other.IsEnforced, other.MayIgnoreDomain)
        && Hosts.SequenceEqual(other.Hosts)
        && Followers.SequenceEqual(other.Followers);

    public override int GetHashCode() => HashCode.Combine(Offer, Placement);
}

/// <summary>What a node keeps about mail users across restarts.</summary>
/// <param name="Offer">Null if no service has <c>balance = user</c>.</param>
/// <param name="Rules">Those of the placement; null exactly if that is.</param>
public sealed record StoredMailboxes(RulesOffer? Offer, MailboxPlacement? Placement, MailboxRules? Rules)
{
    public static readonly StoredMailboxes None = new(null, null, null);

    /// <summary>The <see cref="MailboxSettings.MapDomains"/> of the offer's rules. Release 0.12 has stored none.</summary>
    public byte[]? MapDomains { get; init; }

    /// <summary>True if the node's configuration names no map file. Release 0.13 has stored false.</summary>
    public bool LacksMap { get; init; }
}
