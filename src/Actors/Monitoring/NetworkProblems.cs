using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Peers;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Compares heartbeats with cluster membership to distinguish a dead node, a lossy network and a blocked cluster port. Pure.
/// </summary>
internal static class NetworkProblems
{
    // A report without changes can take two intervals to appear in a snapshot.
    private const int MaxMissedReports = 3;

    /// <summary>How long a node that starts or reloads may take to join before that is a problem.</summary>
    private static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(3);

    /// <summary>After an outage, TCP may wait about as long again before it retransmits.</summary>
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(30);

    /// <summary>How long an upgraded node may take to join before the cluster port is suspected.</summary>
    private static readonly TimeSpan RejoinTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ReportInterval = new NodeTimings().ReportInterval;

    /// <param name="timeOutside">See <see cref="MembershipClock.TimeOutside"/>.</param>
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation, TimeSpan timeOutside) =>
    [
        .. FindBlockedPorts(observation, timeOutside),
        .. FindJoiningOwners(observation),
        .. FindNotAMember(observation, timeOutside),
        .. FindUnknownMembers(observation),
        .. FindIsolation(observation),
        .. observation.Unanswered.Select(node =>
            BuildRow(ProblemKind.NoReply, node, $"{node} does not reply. It is down or stalled, or this node is disconnected.")),
        .. BuildHeartbeatRows(
            ProblemKind.NoHeartbeats,
            Reported(observation, wire => wire.Silent).Union(OneWay(observation)),
            (node, observers) => $"no heartbeats from {node} arrive at {observers}. That node is down, stalled or disconnected."),
        .. BuildHeartbeatRows(ProblemKind.PacketLoss, Reported(observation, wire => wire.Lossy), (node, observers) =>
            $"heartbeats from {node} to {observers} are being lost. Check the network between them."),
    ];

    /// <summary>
    /// Finds members that seem alive but whose state is unknown: this node has stalled, or their heartbeats have resumed before TCP has.
    /// </summary>
    public static IEnumerable<StatusMessages.ProblemRow> FindLateReports(ClusterObservation observation) =>
        from report in observation.CurrentReports
        let receivedAt = observation.Snapshot.ReceivedAt[report.Node]
        let missed = observation.Time.GetElapsedTime(receivedAt) / ReportInterval
        where observation.PeersOf(report.Node).Any(peer => !peer.IsSilent && missed > (peer.Since > receivedAt ? 1 : MaxMissedReports))
        select BuildRow(ProblemKind.LateReport, report.Node, $"the report of {report.Node} is late, so its state is unknown.");

    private static IEnumerable<StatusMessages.ProblemRow> FindBlockedPorts(ClusterObservation observation, TimeSpan timeOutside)
    {
        var view = observation.Snapshot.View;
        var alive = observation.Wire.Peers.Where(peer => !peer.IsSilent && observation.Time.GetElapsedTime(peer.Since) >= JoinTime)
            .Where(peer => !peer.Addresses.Any(address => view.Namesakes.Any(member => HostText.IsOnHost(member, address))))
            .Select(observation.NameOf)
            .OfType<string>();
        return from node in alive.Distinct().Order(StringComparer.Ordinal)
               where view.Nodes.ContainsKey(node) ? !observation.Snapshot.HasCurrentReport(node) : view.SelfIsUp || timeOutside >= JoinTime
               select BuildRow(ProblemKind.ClusterPort, node, DescribeBlockedPort(node, observation, timeOutside));
    }

    private static string DescribeBlockedPort(string node, ClusterObservation observation, TimeSpan timeOutside)
    {
        var snapshot = observation.Snapshot;
        if (snapshot.Absent.Entries.GetValueOrDefault(node) is { IsExpected: true } absence
            && observation.Time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(absence.UnixMs) < ReconnectTime)
        {
            return $"{node} is restarting or being upgraded, and has yet to rejoin the cluster.";
        }

        if (!snapshot.View.SelfIsUp && timeOutside < RejoinTime)
            return $"{node} is running, and {observation.Self} has yet to join its cluster.";
        var heardSince = observation.PeersOf(node).Max(peer => peer.Since);
        var wasAbsent = snapshot.ReceivedAt.TryGetValue(node, out var receivedAt)
            ? receivedAt < heardSince
            : snapshot.LastReports.ContainsKey(node);
        return wasAbsent && observation.Time.GetElapsedTime(heardSince) < ReconnectTime
            ? $"{node} is back on the network, and its cluster connection has yet to resume."
            : $"{node} is running, but its cluster port cannot be reached. "
                + $"Check that TCP port {snapshot.View.Self.Port} is not blocked between the nodes, "
                + "and that they have the same cluster key.";
    }

    // Missing heartbeats do not show this fault if the other nodes have been stopped.
    private static IEnumerable<StatusMessages.ProblemRow> FindIsolation(ClusterObservation observation) =>
        from name in observation.Wire.IsolatedInterfaces
        select BuildRow(
            ProblemKind.Isolated, observation.Self, $"no host on {name} replies to {observation.Self}. Check its network connection.");

    private static IEnumerable<StatusMessages.ProblemRow> FindJoiningOwners(ClusterObservation observation) =>
        from report in observation.CurrentReports
        where report.Node != observation.Self && !report.Owned.IsEmpty && !observation.Snapshot.View.Nodes[report.Node].IsFullMember
        select BuildRow(ProblemKind.NotAMember, report.Node, $"{report.Node} owns addresses, but is not a full member of the cluster.");

    // Reports that this node is not a cluster member. Without heartbeats or cluster peers, it may own VIPs that other nodes own too.
    private static IEnumerable<StatusMessages.ProblemRow> FindNotAMember(ClusterObservation observation, TimeSpan timeOutside)
    {
        var isCutOff = observation.Wire.Peers.Select(observation.NameOf).OfType<string>().Any(node => !observation.Judge(node).IsRunning());
        if (!observation.Snapshot.View.SelfIsUp
            && observation.Snapshot.Reports.GetValueOrDefault(observation.Self)?.Drained != true
            && (timeOutside >= JoinTime || isCutOff || observation.Settings.Seeds.Length > 1))
        {
            yield return BuildRow(
                ProblemKind.NotAMember,
                observation.Self,
                $"{observation.Self} is not a member of a cluster, so it does not know the state of the other nodes.");
        }
    }

    // A new process joins the elections only when all members have reported and it has a plan. It receives no heartbeats until then.
    public static IEnumerable<StatusMessages.ProblemRow> FindUnknownMembers(ClusterObservation observation)
    {
        if (observation.Settings.Vips.IsEmpty || !observation.Wire.OwnAddresses.IsEmpty || !observation.Snapshot.View.SelfIsUp)
            yield break;
        var hasPlan = observation.Snapshot.Plan.Epoch > 0;
        var unknown = observation.Snapshot.View.ReachablePeers.Where(peer => !hasPlan || !observation.Snapshot.HasReported(peer)).ToList();
        if (unknown.Count == 0)
            yield break;
        var names = NameList.Format(unknown.Select(peer => peer.Name));
        yield return BuildRow(ProblemKind.NotAMember, observation.Self, $"{observation.Self} does not know the state of {names} yet.");
    }

    private static IEnumerable<StatusMessages.ProblemRow> BuildHeartbeatRows(
        ProblemKind kind, IEnumerable<(string Sender, string Observer)> faults, Func<string, string, string> text) =>
        from fault in faults
        group fault.Observer by fault.Sender into observers
        select BuildRow(kind, observers.Key, text(observers.Key, NameList.Format(observers)));

    private static IEnumerable<(string Sender, string Observer)> OneWay(ClusterObservation observation) =>
        from peer in observation.Wire.Peers
        where peer.Reception == HeartbeatReception.OneWay
        let node = observation.NameOf(peer)
        where node is not null
        select (observation.Self, node);

    private static IEnumerable<(string Sender, string Observer)> Reported(
        ClusterObservation observation, Func<StatusMessages.WireReport, IEnumerable<string>> senders) =>
        from report in observation.CurrentReports
        where report.Observed is not null
        from address in senders(report.Observed!)
        let node = observation.FindNodeByAddress(address)
        where node is not null && IsExpectedToSend(node, address, observation)
        select (node, report.Node);

    // A node sends no heartbeats while it takes part in no VIP election. A node of an earlier version does not report whether it sends
    // heartbeats, so this is inferred from whether the plan ranks that node for a VIP.
    private static bool IsExpectedToSend(string node, string address, ClusterObservation observation) =>
        observation.Snapshot.View.Nodes.ContainsKey(node) && !observation.Snapshot.IsStopping(node)
        && (observation.Snapshot.Reports.GetValueOrDefault(node)?.Observed?.Addresses.Contains(address)
            ?? observation.Snapshot.Plan.Rankings.Values.Any(ranking => ranking.Nodes.Contains(node)));

    private static StatusMessages.ProblemRow BuildRow(ProblemKind kind, string node, string text) =>
        new(kind, ProblemSeverity.Warning, text, "") { Nodes = [node] };
}
