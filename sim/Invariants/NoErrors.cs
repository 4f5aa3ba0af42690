using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>No actor throws an exception or logs an error.</summary>
internal sealed class NoErrors : Invariant
{
    public NoErrors(Site site)
        : base("no actor fails", site) => site.ErrorLogged += Fail;
}
