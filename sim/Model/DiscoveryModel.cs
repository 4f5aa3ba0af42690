using System.Collections.Immutable;
using HaActors.Config;
using HaActors.Host.Lifecycle;

namespace HaActors.Sim.Model;

/// <summary>Follows <see cref="ClusterDiscovery"/>: probes the seeds, and lets the real <see cref="JoinPolicy"/> decide.</summary>
internal sealed class DiscoveryModel(ActorHost self, bool wasRemoved)
{
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MergeInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplyTime = TimeSpan.FromMilliseconds(30);

    private readonly TimeSpan _startedAt = self.Site.Now;

    private ImmutableArray<HostPort> Seeds => self.Process.Settings.Cluster.Seeds;

    public void Search()
    {
        var view = self.Member.View;
        var probes = self.Site.Machines
            .Where(machine => machine != self.Machine && !(view.SelfIsUp && view.Nodes.GetValueOrDefault(machine.Name)?.IsUp == true))
            .Select(ProbeSeed)
            .ToList();
        var haveAllReplied = probes.All(probe => probe.Refuses || probe.Members is not null);
        self.Scope.After(haveAllReplied ? ReplyTime : ConnectTimeout, () => Decide(probes));
    }

    private void Decide(List<SeedProbeResult> probes)
    {
        if (self.Process.IsStopping || self.Member.IsTerminating)
            return;

        var outside = self.Process.Services.Outside;
        outside.AreJoining = probes.Any(probe => probe.Members is { IsEmpty: true });
        outside.ArePresent = probes.Any(probe => probe.Listens && probe.Members is null);
        if (!self.Member.HasJoined)
        {
            var target = JoinPolicy.SelectJoinTarget(Seeds, Seeds[self.Machine.Index], probes, self.Site.Now - _startedAt, wasRemoved);
            if (target is { } seed && MachineAt(seed).Process is { } process)
                self.Member.Join(process.Actors);
        }
        else if (self.Member.View.SelfIsUp && probes.Any(IsPreferredCluster))
        {
            self.Member.Leave();
            return;
        }

        self.Scope.After(self.Member.View.SelfIsUp ? MergeInterval : JoinInterval, Search);
    }

    private bool IsPreferredCluster(SeedProbeResult probe)
    {
        var own = self.Member.UpMembers;
        var other = probe.Members;
        // A member without a majority reaches a quarantined seed through a separate connection.
        if (own.Length * 2 <= Seeds.Length && probe.Listens && MachineAt(probe.Seed).Process is { Scope.IsRunning: true } process)
            other ??= process.Actors.Member.UpMembers;
        return JoinPolicy.ShouldMergeInto(own, other ?? []);
    }

    private SeedProbeResult ProbeSeed(Machine machine)
    {
        var isOpen = self.Site.Lan.IsClusterPortOpen(self.Machine, machine);
        if (!isOpen || machine.Process?.Actors is not { Member.IsTerminating: false } seed)
            return new SeedProbeResult(Seeds[machine.Index], Listens: false, null) { Refuses = isOpen };

        var replies = seed.Scope.IsRunning && !self.ChannelTo(seed).IsQuarantined;
        return new SeedProbeResult(Seeds[machine.Index], Listens: true, replies ? seed.Member.UpMembers : null);
    }

    private Machine MachineAt(HostPort seed) => self.Site.Machines[Seeds.IndexOf(seed)];
}
