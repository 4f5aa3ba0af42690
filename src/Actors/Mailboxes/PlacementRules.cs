using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>
/// Derives the next placement of mail users from the last one and the reports of the nodes that hear each other. Every move closes
/// sessions, so a host's state changes only on the word of all nodes, except that one node's proof brings a failed host back. Pure.
/// </summary>
internal static class PlacementRules
{
    private const int NodeWeight = 100;

    /// <summary>
    /// Returns the placement to continue from: the one that most serving nodes have, and then the latest. So a node that was cut off or
    /// stopped does not bring its own back.
    /// </summary>
    public static MailboxPlacement? ChooseBase(IEnumerable<MailboxReport> reports) =>
        reports.Where(report => report.Placement is not null).GroupBy(report => report.Placement!)
            .OrderByDescending(same => same.Count(report => report.IsServing))
            .ThenByDescending(same => same.Key.Version)
            .ThenBy(same => same.Key.Author, StringComparer.Ordinal)
            .FirstOrDefault()?.Key;

    /// <summary>
    /// Returns the rules that were changed last on any node. They stay while that node is away, because mail may have followed them.
    /// </summary>
    /// <param name="offers">Those of the nodes that are present; at least one.</param>
    /// <param name="forgotten">The nodes that will not return.</param>
    public static RulesOffer ChooseRules(MailboxPlacement? last, List<RulesOffer> offers, IEnumerable<string> forgotten)
    {
        var current = last?.Rules;
        var isAway = current is not null && !offers.Select(offer => offer.Node).Concat(forgotten).Contains(current.Node);
        return (isAway ? offers.Append(current!) : offers)
            .OrderByDescending(offer => offer.Stamp)
            .ThenByDescending(offer => offer.Digest == current?.Digest)
            .ThenByDescending(offer => offer.Node == current?.Node)
            .ThenBy(offer => offer.Node, StringComparer.Ordinal)
            .First();
    }

    /// <param name="views">The hosts of each node that knows its servers.</param>
    public static ImmutableArray<MailHost> ChooseHosts(MailboxPlacement? last, MailboxRules rules, List<ImmutableArray<HostView>> views)
    {
        var byHost = views.SelectMany(view => view).ToLookup(view => view.Host);
        var candidates = rules.Hosts.IsEmpty ? ListNodes(byHost) : [.. rules.Hosts];
        // During a rollout, a node cannot reach a new host before it has that host itself.
        var hosts = candidates.FindAll(host => last?.FindHost(host.Name) is not null || byHost[host.Name].Count() == views.Count);
        if (!hosts.Exists(host => host.Weight > 0))
            hosts = candidates;
        hosts = hosts.ConvertAll(host => WithState(host, last?.FindHost(host.Name) ?? host, [.. byHost[host.Name]]));
        return rules.Storage == MailStorage.Shared ? MoveUsers(hosts, last) : [.. hosts.Select(host => host with { IsFailed = false })];
    }

    private static List<MailHost> ListNodes(ILookup<string, HostView> byHost) =>
    [
        .. byHost.Select(each => new MailHost(each.Key, NodeWeight)).OrderBy(host => host.Name, StringComparer.Ordinal)
            .Take(MailboxRules.MaxHosts),
    ];

    private static MailHost WithState(MailHost host, MailHost before, List<HostView> views)
    {
        var hasFailed = views.Count > 0 && views.TrueForAll(view => view.Health == HostHealth.Failed);
        var isProven = views.Exists(view => view.Health == HostHealth.Proven);
        var hasDrainChanged = views.Count > 0 && views.TrueForAll(view => view.IsDrained != before.IsDrained);
        return host with { IsFailed = before.IsFailed ? !isProven : hasFailed, IsDrained = before.IsDrained != hasDrainChanged };
    }

    // If no host is left to take the users, they stay where they are.
    private static ImmutableArray<MailHost> MoveUsers(List<MailHost> hosts, MailboxPlacement? last)
    {
        var moved = hosts.ConvertAll(host => host with { IsOut = host.IsFailed || host.IsDrained });
        if (!moved.Exists(TakesUsers))
            moved = hosts.ConvertAll(host => host with { IsOut = last?.FindHost(host.Name)?.IsOut == true });
        return [.. moved.Exists(TakesUsers) ? moved : hosts];

        static bool TakesUsers(MailHost host) => host is { IsOut: false, Weight: > 0 };
    }
}
