using HaActors.Lab.Routed;

namespace HaActors.Lab.Explore.Faults;

/// <summary>The provider's API refuses calls. All nodes count as disturbed, because none can move a route meanwhile.</summary>
internal sealed record ProviderFault(ApiFault Kind, IReadOnlyList<string> Nodes) : Fault
{
    public override string Description => $"fail the provider's API ({Kind})";

    public override IReadOnlyList<string> Disturbs => Nodes;

    public override void Inject(ExplorerSite site) => site.Provider!.Fault = Kind;

    public override void Heal(ExplorerSite site) => site.Provider!.Fault = ApiFault.None;
}
