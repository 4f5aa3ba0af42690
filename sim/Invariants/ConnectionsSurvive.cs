using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>
/// A connection is reset only if its own node has ended, or was unreachable beyond the grace time: for the clients, or for the node that
/// resets it. After the recovery, no connection hangs.
/// </summary>
internal sealed class ConnectionsSurvive : Invariant
{
    private readonly TimeSpan _silenceGrace;
    private readonly CutPeers _cuts;

    // By machine: when it was last reachable, and when it had last been unreachable for longer than the grace time.
    private readonly TimeSpan[] _reachableAt;
    private readonly TimeSpan[] _overdueAt;

    public ConnectionsSurvive(Site site, FaultInjector faults)
        : base("a connection is lost only with its node", site)
    {
        _silenceGrace = site.ReadConfiguration(site.Machines[0]).Services.Node.SilenceGrace;
        _cuts = new CutPeers(site, faults, _silenceGrace);
        _reachableAt = [.. site.Machines.Select(_ => site.Now)];
        _overdueAt = new TimeSpan[site.Machines.Length];
        site.Clients.ConnectionReset += OnReset;
    }

    public override void Observe()
    {
        _cuts.Observe();
        foreach (var machine in Site.Machines)
        {
            if (machine.IsReachable)
                _reachableAt[machine.Index] = Site.Now;
            else if (Site.Now - _reachableAt[machine.Index] > _silenceGrace)
                _overdueAt[machine.Index] = Site.Now;
        }
    }

    public override string? FindUnsettled() =>
        Site.Clients.Connections.Find(connection => connection.LastFate == SegmentFate.Dropped) is { } stuck ? $"{stuck} hangs" : null;

    private void OnReset(OpenConnection connection, Machine by)
    {
        var node = connection.Process;
        // A stopping node closes its remaining connections itself.
        var hasEnded = node.Scope.HasEnded || (node.IsStopping && by == node.Machine);
        var wasUnreachable =
            _overdueAt[node.Machine.Index] >= connection.OpenedAt || _cuts.OverdueAt(node.Machine, by) >= connection.OpenedAt;
        // A plain VIP ends its connections when it moves. OwnerStays checks that it does not move needlessly.
        if (!hasEnded && !wasUnreachable && !Site.IsPlain)
            Fail($"{by.Name} has reset {connection}");
    }
}
