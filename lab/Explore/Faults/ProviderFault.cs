using HaActors.Lab.Routed;

namespace HaActors.Lab.Explore.Faults;

/// <summary>
/// Makes the hosting provider's API refuse calls. All nodes count as impaired, because none of them can move a route during the fault.
/// </summary>
internal sealed record ProviderFault(ApiFault Kind, IReadOnlyList<string> Nodes) : Fault
{
    public override string Description => $"fail the provider's API ({Kind})";

    public override IReadOnlyList<string> Disturbs => Nodes;

    public override Impact Impact => Impact.Degraded;

    public override void Inject(ExplorerSite site) => site.Provider!.Fault = Kind;

    public override void Heal(ExplorerSite site) => site.Provider!.Fault = ApiFault.None;
}
