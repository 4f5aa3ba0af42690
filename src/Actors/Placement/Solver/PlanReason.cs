using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement.Solver;

/// <summary>Describes why a plan ranks a node first for a VIP.</summary>
internal static class PlanReason
{
    /// <summary>The reason for a VIP that no cluster member is eligible for.</summary>
    public static string NoEligibleNode(VipSettings vip) =>
        $"no eligible node: no cluster member is listed in ha.vips.{vip.Name}.eligible ({string.Join(", ", vip.Eligible)})";

    public static string Describe(VipSettings vip, PlannerNode owner, PlannerNode? holder, PlannerInput input)
    {
        if (!owner.Reachable)
            return $"kept: {owner.Name} is unreachable";

        if (holder == owner && !owner.Stopping && owner.FitnessFor(vip) == Fitness.Drained)
            return $"still on {owner.Name}, which is drained: no other node can own the VIP, or the move is rate-limited";

        if (owner.FitnessFor(vip) >= Fitness.Unhealthy)
            return $"last resort: no eligible node is healthy ({owner.Name} {owner.FaultFor(vip)})";

        if (vip.AddressOwner && vip.Home == owner.Name)
            return $"{owner.Name} is the address owner";

        if (input.Pins.TryGetValue(vip.Name, out var pin) && pin == owner.Name)
            return $"pinned to {pin}";

        if (holder == owner)
            return $"kept on {owner.Name}";

        var why = holder?.FitnessFor(vip) switch
        {
            Fitness.ZeroWeight or Fitness.Doubtful or >= Fitness.Unhealthy => $"{holder.Name} {holder.FaultFor(vip)}",
            _ when input.Reclaims.GetValueOrDefault(vip.Name) == owner.Name => "back after its upgrade",
            _ when input.Returns.GetValueOrDefault(vip.Name) is { GoesBack: true } back && back.Node == owner.Name =>
                "it still has most of the connections",
            _ when vip.Home == owner.Name => "home",
            _ => "balance",
        };
        return holder is null ? $"placed on {owner.Name}: {why}" : $"moved from {holder.Name} to {owner.Name}: {why}";
    }
}
