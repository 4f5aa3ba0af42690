using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>After the faults, all nodes form one cluster with one plan. The plan follows the commands, and the owners follow it.</summary>
internal sealed class Recovery(Site site) : Invariant("the cluster recovers", site)
{
    public override string? FindUnsettled()
    {
        var plan = Site.Machines[0].Process?.Services.Memory.Last ?? Plan.None;
        foreach (var machine in Site.Machines)
        {
            if (FindUnsettled(machine, plan) is { } problem)
                return $"{machine.Name} {problem}";
        }

        foreach (var vip in Site.Vips)
        {
            if (plan.Rankings[vip.Name].Nodes is not [var first, ..] || !Site[first].Owns(vip))
                return $"the owner of {vip.Name} is not the first of [{string.Join(", ", plan.Rankings[vip.Name].Nodes)}]";
            var inService = Site.Machines.Where(each => !plan.Drains.Contains(each.Name));
            if (vip.IsSpread && !Site[first].Process!.Kernel.SlotHolders.ToHashSet().SetEquals(inService))
                return $"{first} does not spread {vip.Name} over the nodes in service";
            var asksPeers = !Site.IsPlain && !Site[first].Process!.Kernel.IsSole(vip);
            if (asksPeers && Site.Machines.Count(each => each.Process!.Kernel.Accepts(vip)) == 1)
                return $"{first} still asks its peers about {vip.Name}, which none of them drains";
        }

        return null;
    }

    private string? FindUnsettled(Machine machine, Plan plan)
    {
        if (machine.Process is not { Actors.Member: var member } process)
            return "is not running";
        if (member.IsTerminating || !member.View.SelfIsUp || member.View.ReachablePeers.Count() < Site.Machines.Length - 1)
            return "is not in a cluster with all nodes";
        if (plan.Epoch == 0 || process.Services.Memory.Last.Stamp != plan.Stamp || !plan.Includes(machine.Name))
            return "has no common plan with h1";
        if (!PlanConstraints.From(process.Services.Intent.Current).AreFollowedBy(plan))
            return "has a drain or pin that the plan does not follow";
        if (process.Active.Current.Frontends != process.Settings.Services.Frontends)
            return "has not completed its reload";

        return process.FindRefusal() is null ? null : "cannot serve clients";
    }
}
