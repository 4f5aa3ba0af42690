using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Gossip;

/// <summary>The local state from which a node builds its reports. Immutable.</summary>
/// <param name="Vips">The latest state of each VIP's state machine.</param>
/// <param name="Backends">The latest table of each backend.</param>
/// <param name="Tracks">The latest state of each track.</param>
public sealed record LocalNodeState(
    NodeConfiguration Settings,
    ImmutableSortedDictionary<string, VipMessages.VipStateChanged> Vips,
    ImmutableSortedDictionary<string, HealthMessages.BackendChanged> Backends,
    ImmutableSortedDictionary<string, TrackState> Tracks,
    bool Drained)
{
    // Limits a health report to what fits in one message; Akka does not send messages over its maximum-frame-size of 128000 bytes. A server
    // entry is typically about 150 bytes. It reaches 1.8 kB with the longest names and a detail text full of quotes, which JSON escapes as
    // six bytes each.
    private const int ServersPerMessage = 56;

    /// <summary>The last reading of the frontends' counters.</summary>
    public TrafficMessages.NodeTraffic Traffic { get; init; } = new(0, 0, 0);

    /// <summary>The nodes that this node has seen fail too often, sorted.</summary>
    public ImmutableArray<string> Flapping { get; init; } = [];

    public MailboxReport Mailboxes { get; init; } = MailboxReport.Starting;

    /// <summary>The state of a node that has just started.</summary>
    public static LocalNodeState Initial(NodeConfiguration settings) => new(
        settings,
        ImmutableSortedDictionary.Create<string, VipMessages.VipStateChanged>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, HealthMessages.BackendChanged>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, TrackState>(StringComparer.Ordinal),
        false);

    /// <summary>Builds the node report.</summary>
    public ClusterMessages.NodeReport BuildReport(
        long incarnation, long version, Plan plan, Membership view, RedundancyCounters wire) => new(
        Settings.Node.Name,
        incarnation,
        version,
        Settings.Revision,
        plan.Epoch,
        plan.Leader,
        Settings.Node.Weight,
        Drained,
        [
            .. Backends.Values.Where(backend => backend.Failed || backend.UsesSlowServers)
                .Where(backend => Settings.Vips.Any(vip => vip.Requires.Contains(backend.Backend)))
                .Select(backend => backend.Backend),
        ],
        [.. Vips.Values.Where(vip => vip.State == VipState.Master)
            .Select(vip => new ClusterMessages.OwnedVip(vip.Vip, vip.Since.ToUnixTimeMilliseconds(), vip.Cause)
            {
                HasPreempted = vip.Trigger == TransitionCause.Preempted,
                IsTentative = IsTentative(vip),
            })],
        new ClusterMessages.NodeLoad(
            Traffic.Sessions,
            Traffic.BytesIn,
            Traffic.BytesOut,
            [.. view.Nodes.Values.Where(node => !node.Reachable).Select(node => node.Name)],
            [.. Vips.Values.Where(vip => vip.State == VipState.Initialize && !vip.IsShutDown).Select(vip => vip.Vip)]),
        [.. Tracks.Values.Where(track => track.Effect.IsFault && !track.IsPending).Select(track => track.Name)],
        new ClusterMessages.NodeWire(wire.LateWakeUps, Math.Round(wire.LargestLateness.TotalMilliseconds, 1)))
        {
            Flapping = Flapping,
            Mailboxes = Settings.Mailboxes is null ? null : Mailboxes,
            PlanOrigin = plan.Origin,
            PlanMadeAt = plan.MadeAt,
            EmptyBackends = [.. Backends.Values.Where(backend => backend.Failed).Select(backend => backend.Backend)],
        };

    /// <summary>Returns the VIPs owned by a router outside the cluster, or null if there are none.</summary>
    /// <param name="vacant">
    /// The seed hosts known to run no HaActors node; see <see cref="OutsideNodes.VacantSeeds"/>. Any other seed host may run a node, even
    /// if no heartbeats have arrived from it.
    /// </param>
    public ImmutableArray<ClusterMessages.ForeignVip>? ExternalMasters(ImmutableHashSet<string> vacant)
    {
        var owned = from vip in Vips.Values
                    let foreign = vip.Foreign
                    where foreign is not null
                    let host = foreign.Address.ToString()
                    where vacant.Contains(host) || !Settings.Seeds.Any(seed => HostText.IsOnHost(seed, host))
                    select new ClusterMessages.ForeignVip(vip.Vip, host, DisplayText.Format(foreign.Protocol), foreign.Priority);
        return owned.ToImmutableArray() is { IsEmpty: false } some ? some : null;
    }

    /// <summary>Builds the health report for one backend, in pages that each fit in a frame.</summary>
    public IEnumerable<ClusterMessages.HealthReport> BuildHealthReports(
        HealthMessages.BackendChanged backend, long incarnation, long version) =>
        from piece in ClusterMessages.Piece.Of(ServersToReport(backend.Servers), ServersPerMessage)
        select new ClusterMessages.HealthReport(
            Settings.Node.Name, incarnation, version, backend.Backend, [.. piece.Entries.Select(ToServerHealth)])
        { Piece = piece.Piece };

    // Reporting thousands of servers that have not been probed yet would delay startup.
    private static ImmutableArray<HealthMessages.BackendServer> ServersToReport(ImmutableArray<HealthMessages.BackendServer> servers)
    {
        var probed = servers.RemoveAll(server => server is { State: HealthState.Starting, Last.Code: ProbeCode.Unknown });
        return InitialCheckPolicy.ShouldSummarize(servers.Length - probed.Length) ? probed : servers;
    }

    private static ClusterMessages.ServerHealth ToServerHealth(HealthMessages.BackendServer server) => new(
        server.Server,
        DisplayText.Format(server.State),
        server.Last.Code.ToString(),
        server.Last.Detail,
        server.Last.Duration.TotalMilliseconds,
        server.Since.ToUnixTimeMilliseconds())
    {
        Address = server.Address,
        Marks = server.Marks,
        WriterTerm = server.Last.WriterTerm,
    };

    // The weights of tracks also raise the lowest priority.
    private bool IsTentative(VipMessages.VipStateChanged owned)
    {
        var tracks = Tracks.IsEmpty ? [] : Settings.Vips.Where(vip => vip.Name == owned.Vip).SelectMany(vip => vip.Track);
        var weight = tracks.Sum(track => Tracks.GetValueOrDefault(track)?.Effect.Priority ?? 0);
        return owned.Priority == OwnerPriority.Adjust(RedundancyMachine.MinPriority, weight, isSoleNode: false, wasStalled: false);
    }
}
