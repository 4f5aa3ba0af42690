using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Peers;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds the VIPs that have an owner only according to outdated reports, so that they do not count as served. Pure.</summary>
internal static class UnconfirmedOwners
{
    /// <param name="hasStalled">True if all observations of this node may be outdated.</param>
    public static IEnumerable<StatusMessages.ProblemRow> Find(
        IEnumerable<AdminMessages.VipRow> vips, ClusterObservation observation, bool hasStalled)
    {
        // A joining node neither receives heartbeats nor sends pings, so it would miss the loss of an owner.
        var isJoining = !observation.Snapshot.View.SelfIsUp || NetworkProblems.FindUnknownMembers(observation).Any();
        var late = NetworkProblems.FindLateReports(observation).SelectMany(row => row.Nodes).ToHashSet();
        var present = observation.CurrentReports.Where(report => IsPresent(report.Node) && !late.Contains(report.Node));
        var claimed = present.SelectMany(report => report.Owned.Select(owned => owned.Vip).Where(vip => IsReached(report.Node, vip)))
            .ToHashSet();
        var isolated = observation.Settings.Vips.Where(vip => observation.Wire.IsolatedInterfaces.Contains(vip.Interface))
            .Select(vip => vip.Name).ToHashSet();
        var doubtsAll = hasStalled || IsUnheardByMajority(observation.Wire);
        var names = vips.Where(vip => vip.Owner.Length > 0 && (doubtsAll || isolated.Contains(vip.Name) || !IsConfirmed(vip)))
            .Select(vip => vip.Name).ToList();
        if (names.Count == 0)
            yield break;

        var text = $"{observation.Self} cannot confirm that clients reach {NameList.Format(names)}. Compare the status of another node.";
        yield return new(ProblemKind.UnconfirmedOwner, ProblemSeverity.Warning, text, "") { Vips = [.. names] };

        bool IsPresent(string node) => node == observation.Self
            ? !IsUnheard(observation.Wire)
            : observation.Judge(node) == PeerVerdict.Present && (!isJoining || observation.PeersOf(node).Any());

        bool IsReached(string node, string vip) =>
            node != observation.Self || observation.Settings.Seeds.Length <= 1 || !observation.Wire.Unconfirmed.Contains(vip);

        bool IsConfirmed(AdminMessages.VipRow vip)
        {
            if (claimed.Contains(vip.Name))
                return true;
            if (observation.Wire.Owners.TryGetValue(vip.Name, out var advertised))
                return observation.FindSendingNode(advertised.Address) is not { } sender || (IsPresent(sender) && !advertised.IsUnproven);
            return IsPresent(vip.Owner) && !late.Contains(vip.Owner) && IsReached(vip.Owner, vip.Name);
        }
    }

    /// <summary>The peers that still hear such a node are probably cut off together with it.</summary>
    private static bool IsUnheardByMajority(SegmentSnapshot wire) =>
        2 * wire.Peers.Count(peer => peer.Reception == HeartbeatReception.OneWay) > wire.Peers.Count(peer => !peer.IsSilent) + 1;

    /// <summary>True if all peers that this node hears report that they do not hear it.</summary>
    private static bool IsUnheard(SegmentSnapshot wire) =>
        wire.Peers.Any(peer => !peer.IsSilent) && wire.Peers.All(peer => peer.IsSilent || peer.Reception == HeartbeatReception.OneWay);
}
