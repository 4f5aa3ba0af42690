using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Net.Mailboxes;

/// <summary>The rules of one node's configuration.</summary>
/// <param name="Digest">See <see cref="RulesCodec"/>.</param>
/// <param name="Stamp">When they replaced other rules on that node, in Unix milliseconds; 0 for its first rules.</param>
public sealed record RulesOffer(string Digest, long Stamp, string Node)
{
    public bool IsValid() => Stamp is >= 0 and < MailboxPlacement.MaxCounter && RulesCodec.IsPlainName(Digest) && Node.Length > 0;
}

/// <summary>The cluster's decision on where mail users are: which rules count, and which hosts are in service.</summary>
/// <param name="Version">A node only ever adopts a higher one.</param>
/// <param name="Author">The node that made the decision.</param>
/// <param name="Hosts">In ordinal order.</param>
public sealed record MailboxPlacement(long Version, string Author, RulesOffer Rules, ImmutableArray<MailHost> Hosts)
{
    /// <summary>Keeps a damaged version or stamp from overflowing.</summary>
    internal const long MaxCounter = 1L << 62;

    /// <summary>Validates a placement from a peer or a file.</summary>
    public bool IsValid() => Version is > 0 and < MaxCounter && Rules.IsValid() && RulesCodec.AreValid(Hosts);

    public MailHost? FindHost(string name)
    {
        foreach (var host in Hosts)
        {
            if (host.Name == name)
                return host;
        }

        return null;
    }

    public bool HasContentOf(MailboxPlacement other) => Rules == other.Rules && Hosts.SequenceEqual(other.Hosts);

    public bool Equals(MailboxPlacement? other) =>
        other is not null && Version == other.Version && Author == other.Author && HasContentOf(other);

    public override int GetHashCode() => HashCode.Combine(Version, Author);
}

/// <summary>A placement for the workers. They close the sessions that it does not allow.</summary>
/// <param name="IsSettled">True once all nodes have closed theirs, so that moved users may log in.</param>
public sealed record PlacementOrder(MailboxRules Rules, MailboxPlacement Placement, bool IsSettled)
{
    /// <summary>An order in which all hosts of the rules are in service, and no login waits.</summary>
    public static PlacementOrder Settled(MailboxRules rules) =>
        new(rules, new(Version: 1, Author: "", new(RulesCodec.Digest(rules), Stamp: 0, Node: ""), rules.Hosts), IsSettled: true);
}
