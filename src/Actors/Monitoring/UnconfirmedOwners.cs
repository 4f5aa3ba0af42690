using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Peers;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds the VIPs that have an owner only according to outdated reports, so that they do not count as served. Pure.</summary>
internal static class UnconfirmedOwners
{
    // An owner that returns from an outage announces its VIPs within this time, unless a successor appears.
    private static readonly TimeSpan AnnouncementTime = TimeSpan.FromSeconds(0.6);

    // A node may take a VIP over because it no longer receives anything. Its probes show that within this time.
    private static readonly TimeSpan IsolationTime = TimeSpan.FromSeconds(0.8);

    /// <param name="slots">This node's slot table for each spread VIP.</param>
    /// <param name="hasStalled">True if all observations of this node may be outdated.</param>
    public static IEnumerable<StatusMessages.ProblemRow> Find(
        IReadOnlyCollection<AdminMessages.VipRow> vips,
        ClusterObservation observation,
        DrainedNodeWatch pings,
        OwnerConflicts conflicts,
        IReadOnlyDictionary<string, ImmutableArray<SpreadMessages.SlotShare>> slots,
        bool hasStalled)
    {
        // A joining node neither receives heartbeats nor sends pings, so it would miss the loss of an owner.
        var isJoining = !observation.Snapshot.View.SelfIsUp || NetworkProblems.FindUnknownMembers(observation).Any();
        var late = NetworkProblems.FindLateReports(observation).SelectMany(row => row.Nodes).ToHashSet();

        // A gateway that does not reply for one VIP leaves the whole link in doubt.
        var unanswered = observation.Wire.Unconfirmed.Concat(ListIgnoredByGateway(observation));
        var unreached = vips.Where(vip => vip.Owner == observation.Self && unanswered.Contains(vip.Name))
            .Select(vip => InterfaceOf(vip.Name)).ToHashSet();
        var present = observation.CurrentReports.Where(report => IsPresent(report.Node) && !late.Contains(report.Node));
        var claimed = present.SelectMany(report => report.Owned.Select(owned => owned.Vip).Where(vip => IsReached(report.Node, vip)))
            .ToHashSet();
        var isolated = observation.Settings.Vips.Where(vip => observation.Wire.IsolatedInterfaces.Contains(vip.Interface))
            .Select(vip => vip.Name).Concat(present.SelectMany(report => report.Observed?.Isolated ?? []));
        var withServers = new Lazy<HashSet<string>>(() => ListVipsWithServers(ServiceMap.Of(observation.Settings)));
        var lacksClusterLink = observation.Wire.UnlinkedAddresses.Contains($"{observation.Settings.Node.Address}");

        // The gateway may still send to a silent owner, or its successor may be cut off.
        var absent = observation.Snapshot.Reports.Values.Where(report => !IsPresent(report.Node)).ToList();
        var lost = absent.SelectMany(report => report.Owned).Select(owned => owned.Vip).ToHashSet();
        // A successor's adverts may arrive long before its report.
        var newlyAdvertised = observation.Wire.Owners.Where(owner => observation.Time.GetElapsedTime(owner.Value.Since) < IsolationTime);
        var unsettled = conflicts.ListRecent(IsolationTime, observation.Time).Concat(newlyAdvertised.Select(owner => owner.Key));
        // An absent node may have taken a VIP after its last report.
        var taken = observation.Wire.Owners.Where(owner => IsAbsent(observation.FindSendingNode(owner.Value.Address)))
            .Select(owner => owner.Key);
        // The owner of a spread VIP may forward clients to an absent node, unless its table is this node's and gives that node no slots.
        var forwarded = slots.Where(table => table.Value.Any(share => share.Slots > 0 && IsAbsent(share.Node))).Select(table => table.Key)
            .Concat(absent.Count > 0 ? ListVipsWithDifferentTables(present) : []);
        var doubted = unsettled.Intersect(lost).Concat(taken).Concat(forwarded).Concat(isolated).ToHashSet();
        // A drained node receives no adverts, so it would miss a takeover by an absent node.
        var missesAdverts = observation.Snapshot.IsDrainedOrStopping(observation.Self) && observation.Wire.OwnAddresses.IsEmpty;
        var doubtsAll = hasStalled || lacksClusterLink || IsUnheardByHalf(observation.Wire) || observation.Wire.Peers.Any(EndsAnOutage)
            || (missesAdverts && absent.Exists(report => report.Node != observation.Self))
            || (absent.Count > 0 && present.SelectMany(ListIgnoredByGateway).Any());
        var names = vips.Where(vip => vip.Owner.Length > 0 && (doubtsAll || doubted.Contains(vip.Name) || !IsConfirmed(vip)))
            .Select(vip => vip.Name).ToList();
        if (names.Count == 0)
            yield break;

        var text = $"{observation.Self} cannot confirm that clients reach {NameList.Format(names)}. Compare the status of another node.";
        yield return new(ProblemKind.UnconfirmedOwner, ProblemSeverity.Warning, text, "") { Vips = [.. names] };

        bool IsPresent(string node) => node == observation.Self
            ? !IsUnheard(observation.Wire)
            : observation.Judge(node) == PeerVerdict.Present && IsObserved(node) && !IsMissedByMost(node);

        bool IsAbsent(string? node) => absent.Exists(report => report.Node == node);

        // While two nodes were apart, a third may have taken any of their VIPs. If it is absent now, it cannot give them back.
        bool EndsAnOutage(HeartbeatPeer peer) => HasJustReturned(peer) && absent.Exists(report => report.Node != observation.NameOf(peer));

        bool HasJustReturned(HeartbeatPeer peer) =>
            peer.TwoWaySince is { } since && observation.Time.GetElapsedTime(since) < AnnouncementTime;

        // Without heartbeats or pings, a peer seems present until its reports are overdue.
        bool IsObserved(string node) => (!isJoining || observation.PeersOf(node).Any()) && !pings.LacksEvidenceOf(node, observation);

        // This node may share an island with it.
        bool IsMissedByMost(string node)
        {
            var others = observation.CurrentReports.Where(report => report.Node != node).ToList();
            var addresses = observation.PeersOf(node).SelectMany(peer => peer.Addresses);
            var missing = others.Where(report => report.Observed?.Silent.Intersect(addresses).Any() == true);
            return 2 * missing.Count(report => report.Node != observation.Self) > others.Count;
        }

        bool IsReached(string node, string vip) =>
            node != observation.Self || observation.Settings.Seeds.Length <= 1
            || !(observation.Wire.Unconfirmed.Contains(vip) || unreached.Contains(InterfaceOf(vip)));

        string? InterfaceOf(string vip) => observation.Settings.Vips.FirstOrDefault(each => each.Name == vip)?.Interface;

        bool IsConfirmed(AdminMessages.VipRow vip)
        {
            if (claimed.Contains(vip.Name))
                return true;
            if (observation.Wire.Owners.TryGetValue(vip.Name, out var advertised))
                return observation.FindSendingNode(advertised.Address) is not { } sender || IsServing(sender, advertised, vip.Name);
            return IsPresent(vip.Owner) && !late.Contains(vip.Owner) && IsReached(vip.Owner, vip.Name);
        }

        bool IsServing(string node, ObservedOwner advertised, string vip)
        {
            // An advert that no report confirms is no takeover: its sender may have yielded to an absent node since.
            if (!IsPresent(node) || advertised.IsUnproven || lost.Contains(vip))
                return false;
            if (observation.Snapshot.HasCurrentReport(node) && !late.Contains(node))
                return absent.Count == 0;
            // An owner may have lost its servers together with the cluster's network, and adverts on another network do not show that.
            var isHeardOnClusterNetwork = observation.PeersOf(node).Where(peer => !peer.IsSilent).SelectMany(peer => peer.Addresses)
                .Any(address => observation.Snapshot.MayRunNode(address, observation.Settings.Seeds));
            return observation.PeersOf(node).Any(peer => peer.IsTwoWay && !HasJustReturned(peer))
                && (isHeardOnClusterNetwork || !withServers.Value.Contains(vip));
        }
    }

    /// <summary>Only for a node that is alone. The report of a peer shows that its frames get out.</summary>
    private static IEnumerable<string> ListIgnoredByGateway(ClusterObservation observation) =>
        observation.CurrentReports.ToList() is [var own] ? ListIgnoredByGateway(own) : [];

    private static IEnumerable<string> ListIgnoredByGateway(ClusterMessages.NodeReport report) =>
        (report.Problems ?? []).Where(problem => problem.Kind == ProblemKind.SilentGateway).Select(problem => problem.Subject);

    private static IEnumerable<string> ListVipsWithDifferentTables(IEnumerable<ClusterMessages.NodeReport> reports) =>
        from seat in reports.SelectMany(report => report.Seats ?? [])
        where seat.Table != 0
        group seat.Table by seat.Vip into tables
        where tables.Distinct().Count() > 1
        select tables.Key;

    private static HashSet<string> ListVipsWithServers(ServiceMap map) =>
    [
        .. from entry in map.Entries
           where entry.Backends.Any(backend => map.FindBackend(backend) is { NeedsServers: true })
           from vip in entry.Frontends.SelectMany(map.VipsOf)
           select vip.Name,
    ];

    /// <summary>The peers that still hear such a node are probably cut off together with it.</summary>
    private static bool IsUnheardByHalf(SegmentSnapshot wire) => wire.Peers.Any(peer => peer.Reception == HeartbeatReception.OneWay)
        && 2 * wire.Peers.Count(peer => peer.Reception is HeartbeatReception.OneWay or HeartbeatReception.Silent) > wire.Peers.Length;

    /// <summary>True if all peers that this node hears report that they do not hear it.</summary>
    private static bool IsUnheard(SegmentSnapshot wire) =>
        wire.Peers.Any(peer => !peer.IsSilent) && wire.Peers.All(peer => peer.IsSilent || peer.Reception == HeartbeatReception.OneWay);
}
