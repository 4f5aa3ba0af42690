using System.Text;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>Describes the placement of mail users for operators. Pure.</summary>
internal static class PlacementTexts
{
    /// <summary>The subject of a problem that awaits an operator's choice. Planned work causes the others for a moment.</summary>
    public const string ChoiceSubject = "choice";

    public const string MissingHashDomain = "The map of mail users matches whole addresses, so a user's mail for another domain goes to "
        + "another server. Once no node runs 0.13, write ha.mailboxes.hash-domain = off if Dovecot ignores the domain, or else on.";

    public static string Describe(MailboxPlacement placement) =>
        string.Join(", ", placement.Hosts.Select(host => $"{host.Name} {DescribeState(host)}")) + $"; settings of {placement.Rules.Node}";

    /// <param name="name">At most <see cref="UserName.MaxLength"/> bytes.</param>
    /// <param name="views">This node's checks. A host that is down keeps its users for a while, or with local storage for ever.</param>
    /// <returns>Null without a placement.</returns>
    public static MailboxMessages.UserRow? Locate(UserDirectory users, IEnumerable<HostView> views, string name)
    {
        if (users.Current is not { } locator)
            return null;

        var bytes = Encoding.UTF8.GetBytes(name);
        var place = locator.Locate(bytes);
        var isDown = views.Any(view => view.Host == place.Host?.Name && view.Health is HostHealth.Down or HostHealth.Failed);
        var logins = users.Route(bytes, out _) switch
        {
            UserRoute.Server when !isDown => "accepted",
            UserRoute.Wait => "waiting",
            UserRoute.Held => users.IsSettled ? "held" : "closing",
            _ => "refused",
        };
        var key = Encoding.UTF8.GetString(UserName.Normalize(bytes, locator.Rules, new byte[UserName.MaxKeyLength]));
        var reason = Explain(place, locator.Placement);
        if (isDown && !place.Host!.IsFailed)
            reason += $"; {place.Host.Name} is down";
        return new MailboxMessages.UserRow(key, place.Host?.Name ?? "", logins, reason);
    }

    /// <summary>Returns the texts of the problems by subject.</summary>
    public static Dictionary<string, string> FindProblems(PlacementAgent agent, string self)
    {
        Dictionary<string, string> problems = [];
        var order = agent.Order;
        if (agent.Peers.Outsiders is [_, ..] outsiders)
        {
            problems["outsiders"] = $"Mail users may reach two servers, because balance = user is missing on {NameList.Format(outsiders)}. "
                + "Give all nodes the same release and settings.";
        }

        if (order is not { IsSettled: true })
        {
            var behind = agent.Peers.FindBehind(order?.Placement).ToList();
            problems["waiting"] = $"Mail logins wait, because {NameList.Format(behind.Count > 0 ? behind : [self])} has not confirmed the "
                + "placement of users. Check that node and its worker.";
        }

        if (order is null)
            return problems;
        if (agent.InheritsDomain)
        {
            problems[ChoiceSubject] = "The hash of mail users includes the domain, so alice and alice@example.com can be on two servers. "
                + "Write ha.mailboxes.hash-domain = off to join them, which moves most users once, or on if they are different users.";
        }

        if (order.Placement.Rules.Digest != agent.Report.Offer?.Digest)
        {
            problems["settings"] = $"The nodes disagree on ha.mailboxes, its map or the mail servers. {self} follows the newer settings of "
                + $"{order.Placement.Rules.Node}. Give all nodes the same, or forget a node that will not return.";
        }

        var unknown = order.Rules.MapHosts.Append(order.Rules.DefaultServer)
            .Where(host => host is not ("" or MailboxRules.Hold) && order.Placement.FindHost(host) is null).Distinct().ToList();
        if (unknown.Count > 0)
            problems["hosts"] = $"ha.mailboxes sends users to {NameList.Format(unknown)}, which is not a mail server on every node.";
        return problems;
    }

    private static string Explain(UserPlace place, MailboxPlacement placement)
    {
        var source = place.Reason switch
        {
            PlaceReason.MappedUser => "the map's entry for the user",
            PlaceReason.MappedDomain => "the map's entry for the domain",
            PlaceReason.DefaultServer => "default-server",
            _ => "the hash of the name",
        };
        if (place.IsHeld)
            return $"{source} is a hold";
        if (place.Host is { IsDrained: false, IsFailed: false } host && host.Name == place.Home)
            return source;

        var state = placement.FindHost(place.Home ?? "") is { } home ? DescribeState(home) : "not a server";
        var moved = place.Host is not null && place.Host.Name != place.Home ? "moved: " : "";
        return $"{moved}{source} selects {place.Home}, which is {state}";
    }

    private static string DescribeState(MailHost host) => host switch
    {
        { IsDrained: true } => "drained",
        { IsFailed: true } => "down",
        { IsOut: true } => "out of service",
        _ => "in service",
    };
}
