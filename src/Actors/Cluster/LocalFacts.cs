using System.Collections.Immutable;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Cluster;

/// <summary>What a node reports of itself, before it is put into messages. Immutable.</summary>
/// <param name="Vips">The last word of each VIP's machine.</param>
/// <param name="Backends">The last table of each backend.</param>
/// <param name="Tracks">The last state of each track.</param>
public sealed record LocalFacts(
    ServiceSettings Settings,
    ImmutableSortedDictionary<string, VipMessages.VipStateChanged> Vips,
    ImmutableSortedDictionary<string, HealthMessages.BackendChanged> Backends,
    ImmutableSortedDictionary<string, TrackState> Tracks,
    bool Drained)
{
    // A verdict is about 150 bytes; with the longest names and a detail of quotes, which JSON writes as six bytes each, 1.3 kB. Akka's
    // maximum-frame-size is 128000 bytes, and what is longer is not sent.
    private const int VerdictsPerMessage = 80;

    /// <summary>The last reading of the frontends' counters.</summary>
    public TrafficMessages.NodeTraffic Traffic { get; init; } = new(0, 0, 0);

    /// <summary>Facts of a node that has just started.</summary>
    public static LocalFacts Initial(ServiceSettings settings) => new(
        settings,
        ImmutableSortedDictionary.Create<string, VipMessages.VipStateChanged>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, HealthMessages.BackendChanged>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, TrackState>(StringComparer.Ordinal),
        false);

    /// <summary>The report that follows from the facts.</summary>
    public ClusterMessages.NodeReport Report(long incarnation, long version, Plan plan, NodeView view, RedundancyCounters wire) => new(
        Settings.Node.Name,
        incarnation,
        version,
        Settings.Revision,
        plan.Epoch,
        plan.Leader,
        Settings.Node.Weight,
        Drained,
        [.. Backends.Values.Where(backend => backend.Failed && Settings.Vips.Any(vip => vip.Requires.Contains(backend.Backend))).Select(backend => backend.Backend)],
        [.. Vips.Values.Where(vip => vip.State == VipState.Master)
            .Select(vip => new ClusterMessages.OwnedVip(vip.Vip, vip.Since.ToUnixTimeMilliseconds(), vip.Cause))],
        new ClusterMessages.NodeLoad(
            Traffic.Sessions,
            Traffic.BytesIn,
            Traffic.BytesOut,
            [.. view.Nodes.Values.Where(node => !node.Reachable).Select(node => node.Name)],
            [.. Vips.Values.Where(vip => vip.State == VipState.Initialize && !vip.IsClosed).Select(vip => vip.Vip)]),
        [.. Tracks.Values.Where(track => track.Effect.IsFault && !track.IsPending).Select(track => track.Name)],
        new ClusterMessages.NodeWire(wire.LateWakeUps, Math.Round(wire.LargestLateness.TotalMilliseconds, 1)))
    {
        PlanOrigin = plan.Origin,
    };

    /// <summary>The VIPs that somebody owns who is no node of the cluster; null: there are none.</summary>
    /// <param name="vacant">See <see cref="OutsideNodes.Vacant"/>. At another seed there may be a node that does not beat, or not yet.</param>
    public ImmutableArray<ClusterMessages.ForeignVip>? Foreign(ImmutableHashSet<string> vacant)
    {
        var owned = from vip in Vips.Values
                    let foreign = vip.Foreign
                    where foreign is not null
                    let host = foreign.Address.ToString()
                    where vacant.Contains(host) || !Settings.Seeds.Any(seed => seed.StartsWith($"{host}:", StringComparison.Ordinal))
                    select new ClusterMessages.ForeignVip(vip.Vip, host, Words.Of(foreign.Protocol), foreign.Priority);
        return owned.ToImmutableArray() is { IsEmpty: false } some ? some : null;
    }

    /// <summary>The health report on one backend, in pieces that fit in a frame each.</summary>
    public IEnumerable<ClusterMessages.HealthReport> HealthReports(HealthMessages.BackendChanged backend, long incarnation, long version) =>
        from piece in ClusterMessages.Piece.Of(WorthTelling(backend.Servers), VerdictsPerMessage)
        select new ClusterMessages.HealthReport(Settings.Node.Name, incarnation, version, backend.Backend, [.. piece.Entries.Select(Verdict)]) { Piece = piece.Piece };

    // To say of thousands of servers that nothing is known of them would hold a start up.
    private static ImmutableArray<HealthMessages.BackendServer> WorthTelling(ImmutableArray<HealthMessages.BackendServer> servers)
    {
        var probed = servers.RemoveAll(server => server is { State: HealthState.Starting, Last.Code: ProbeCode.Unknown });
        return FirstVerdicts.AreCounted(servers.Length - probed.Length) ? probed : servers;
    }

    private static ClusterMessages.ServerVerdict Verdict(HealthMessages.BackendServer server) => new(
        server.Server,
        Words.Of(server.State),
        server.Last.Code.ToString(),
        server.Last.Detail,
        server.Last.Duration.TotalMilliseconds,
        server.Since.ToUnixTimeMilliseconds())
    {
        Address = server.Address,
    };
}
