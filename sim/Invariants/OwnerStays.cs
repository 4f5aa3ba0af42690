using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Faults;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>
/// An outage of a standby, or of all nodes together, costs the owner neither its VIP nor a connection. Applies to a site with one VIP,
/// where balance moves nothing.
/// </summary>
internal sealed class OwnerStays : Invariant
{
    private const double ProtocolTimeoutSeconds = 3;

    private Machine? _owner;
    private TimeSpan _ownsFrom;

    public OwnerStays(Site site)
        : base("the owner outlasts the outages of others", site) => site.Clients.ConnectionReset += (connection, by) =>
        {
            if (connection.Process.Machine == _owner)
                Fail($"{by.Name} has reset {connection}");
        };

    public override void OnRound(Round round)
    {
        _owner = null;
        if (Site.Layout is null || round.Steps.Any(step => step.Fault is OperatorCommand))
            return;
        var owner = Site.Clients.NextHopOf(Site.Vips[0])!;
        var own = StepsOf(round, owner);
        if (own.Count > 0 && !Site.Machines.All(other => IsShared(own, StepsOf(round, other))))
            return;
        _owner = owner;
        var keepsLink = own.TrueForAll(step => step.Fault is PrivateOutage);
        _ownsFrom = keepsLink ? Site.Now : Site.Now + TimeSpan.FromSeconds(EndOf(own)) + ElectionGrace;
    }

    public override void Observe()
    {
        if (_owner is not null && Site.Now > _ownsFrom && !_owner.Owns(Site.Vips[0]))
            Fail($"{_owner.Name} has lost the VIP");
    }

    private static List<Step> StepsOf(Round round, Machine machine) =>
        [.. round.Steps.Where(step => step.Fault.Disturbs.Contains(machine.Name))];

    private static double EndOf(List<Step> steps) => steps.Max(step => step.Start + step.Duration);

    /// <summary>Whether both nodes lose one switch together, and the owner is back within the protocol's timeout of the other.</summary>
    private static bool IsShared(List<Step> own, List<Step> other) =>
        other.Exists(step => step.Fault is SwitchRestart or PrivateOutage)
        && own.Concat(other).All(step => step.Start == own[0].Start && step.Fault is not ProcessFault)
        && EndOf(own) <= EndOf(other) + ProtocolTimeoutSeconds;
}
