using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds the routers outside the cluster that share its VIPs, and homes that name no member. Pure.</summary>
internal static class MigrationProblems
{
    private const string Unfinished = "The migration is unfinished: run haactors invite, then replace it by a node.";

    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation)
    {
        List<StatusMessages.ProblemRow> routers = [.. FindForeignOwners(observation)];
        if (routers.Count == 0 && IsAlone(observation))
            routers.AddRange(FindForeignBackups(observation));

        // The home is usually the machine of that router.
        return routers.Count > 0 ? routers : FindUnknownHomes(observation);
    }

    private static bool IsAlone(ClusterObservation observation) =>
        observation.Snapshot.View.Nodes.Count <= 1 && observation.Snapshot.Absent.Entries.IsEmpty;

    private static bool RunsNode(string address, ClusterObservation observation) =>
        observation.Wire.Peers.Any(peer => !peer.IsSilent && peer.Addresses.Contains(address));

    // Only a warning, because during a migration that router serves the clients.
    private static IEnumerable<StatusMessages.ProblemRow> FindForeignOwners(ClusterObservation observation)
    {
        var reported = observation.Snapshot.ExternalMasters();
        return from vip in observation.Wire.Owners.Keys.Union(reported.Keys).Order(StringComparer.Ordinal)
               let owner = ObservedOwners.ForeignOwnerOf(vip, observation) ?? reported.GetValueOrDefault(vip)?.Address
               where owner is not null && !(observation.SharesOnlyVips && RunsNode(owner, observation))
               group vip by owner into owned
               select DescribeOwner(owned.Key, [.. owned], observation);
    }

    private static StatusMessages.ProblemRow DescribeOwner(string owner, ImmutableArray<string> vips, ClusterObservation observation)
    {
        const string Advice = "give the VIP another id and address.";
        var text = $"{owner} owns {NameList.Format(vips)} and is not a node of this cluster.";
        var row = new StatusMessages.ProblemRow(ProblemKind.ForeignOwner, ProblemSeverity.Warning, text, "");

        // A sender of heartbeats is a HaActors node that has not joined, so nothing is migrated, and its VIPs do not count as served.
        if (RunsNode(owner, observation))
            return row with { Text = $"{text} It runs HaActors. Join it, or {Advice}", Vips = vips };
        return row with
        {
            Text = $"{text} {Unfinished} If it is unrelated, {Advice}",
            IsExpected = observation.Snapshot.View.Nodes.Keys.All(observation.Snapshot.IsDrainedOrStopping),
        };
    }

    // A backup is silent, so a router that has yielded is assumed to be still there.
    private static IEnumerable<StatusMessages.ProblemRow> FindForeignBackups(ClusterObservation observation) =>
        from vip in observation.Settings.Vips
        let router = observation.Wire.FormerRouters.GetValueOrDefault(vip.Name)
        where router is not null && observation.FindSendingNode(router) is null
        group vip.Name by router into shared
        let text = $"{shared.Key} had {NameList.Format(shared)} before this node, and is not a node of this cluster. {Unfinished}"
        select new StatusMessages.ProblemRow(ProblemKind.Migration, ProblemSeverity.Warning, text, "") { IsExpected = true };

    private static IEnumerable<StatusMessages.ProblemRow> FindUnknownHomes(ClusterObservation observation)
    {
        // The name of a seed is unknown until it has joined.
        var view = observation.Snapshot.View;
        if (!view.SelfIsUp || observation.Settings.Seeds.Length > view.Nodes.Count)
            return [];

        var members = view.Nodes.Keys.Union(observation.Snapshot.Absent.Entries.Values.Select(absent => absent.Node))
            .Order(StringComparer.Ordinal).ToList();
        var advice = IsAlone(observation)
            ? "Add that machine with haactors invite, or correct home."
            : $"Set home to one of {NameList.Format(members)} with haactors edit.";
        return from vip in observation.Settings.Vips
               where vip.Home is not null && !members.Contains(vip.Home)
               group vip.Name by vip.Home into vips
               let text = $"the home of {NameList.Format(vips)} is {vips.Key}, which is not a member, so there is no failback. {advice}"
               select new StatusMessages.ProblemRow(ProblemKind.UnknownHome, ProblemSeverity.Warning, text, "")
               {
                   Subject = vips.Key!,
                   IsExpected = IsAlone(observation),
               };
    }
}
