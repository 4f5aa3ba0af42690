using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Placement;

/// <summary>Explains how soon each backup would replace a VIP's owner, from the decisions that the backups report. Pure.</summary>
internal static class TakeoverExplanation
{
    public static IEnumerable<AdminMessages.ExplainRow> BuildRows(VipSettings vip, ClusterSnapshot snapshot) =>
        from node in snapshot.Plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? []
        where node != snapshot.Owners().GetValueOrDefault(vip.Name) && snapshot.HasCurrentReport(node)
        let observed = snapshot.Reports.GetValueOrDefault(node)?.Observed
        where observed is { SlowTakeovers: not null, Addresses.IsEmpty: false }
        let slow = observed.SlowTakeovers?.FirstOrDefault(each => each?.Vips?.Split(' ').Contains(vip.Name) == true)
        select new AdminMessages.ExplainRow("takeover", "", node, null, null, Describe(vip, slow));

    private static string Describe(VipSettings vip, StatusMessages.SlowTakeover? slow)
    {
        var timeout = $"{TakeoverPolicy.MinTimeout(vip).TotalSeconds:0.##} to {TakeoverPolicy.MaxTimeout(vip).TotalSeconds:0.##} s";
        if (slow is not null)
            return $"replaces a silent owner after {timeout}: {DescribeReason(slow.Reason)}{DescribeGroup(vip)}";

        var reason = vip.FastTakeover == FastTakeover.On ? "fast-takeover is on" : "a false takeover would be harmless";
        return $"replaces a lost host after about 50 ms: {reason}; a stalled process after {timeout}";
    }

    private static string DescribeGroup(VipSettings vip) => vip.Together is null ? "" : $" (in the group {vip.Together})";

    private static string DescribeReason(string reason) => reason switch
    {
        nameof(TakeoverReason.ForcedOff) => "fast-takeover is off",
        nameof(TakeoverReason.Provider) => "a false takeover would switch the provider's route",
        nameof(TakeoverReason.Program) => "a false takeover would run a notify program",
        nameof(TakeoverReason.NoRelay) => "a false takeover would reset connections, because drain-timeout is 0s or accept is false",
        nameof(TakeoverReason.Database) => "a false takeover would reset the sessions of a database, which end when the VIP moves",
        nameof(TakeoverReason.RelayBlocked) => "a false takeover would reset connections, because the network drops relayed segments",
        nameof(TakeoverReason.RelayUntested) => "the owner has not returned a relayed segment yet",
        nameof(TakeoverReason.NoHeartbeats) => "the owner's heartbeats do not arrive",
        nameof(TakeoverReason.FalseTakeover) =>
            $"an owner that seemed lost was only paused, within the last {TakeoverPolicy.FalseTakeoverRetention.TotalMinutes} minutes",
        _ => reason,
    };
}
