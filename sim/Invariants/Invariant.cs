using HaActors.Lab.Explore;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>A guarantee of the product, checked throughout one run. Add a new one to <see cref="CreateAll"/>.</summary>
internal abstract class Invariant(string name, Site site)
{
    /// <summary>The time after a fault within which the service must be back to normal.</summary>
    protected static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    public string Name => name;

    /// <summary>The first violation; null if there was none.</summary>
    public Violation? Violation { get; private set; }

    protected Site Site => site;

    /// <summary>The <see cref="Grace"/>, after the protocol's timeout if the VIP has no fast takeover.</summary>
    protected TimeSpan ElectionGrace => Grace + TimeSpan.FromSeconds(site.IsPlain ? 4 : 0);

    /// <summary>Creates the invariants that apply once the site has started.</summary>
    public static Invariant[] CreateAll(Site site, FaultInjector faults) =>
    [
        new ConnectionsSurvive(site, faults),
        new OneOwner(site, faults),
        new ClientsServed(site, faults),
        new FastFailover(site, faults),
        new TruthfulStatus(site, faults),
        new CommandsPersist(site, faults),
        new ReturnDecidedOnce(site, faults),
        new OwnerStays(site),
        new OwnerGivesWay(site),
    ];

    /// <summary>Called before the steps of a round are scheduled.</summary>
    public virtual void OnRound(Round round)
    {
    }

    /// <summary>Called every 50 ms. Calls <see cref="Fail"/> on a violation.</summary>
    public virtual void Observe()
    {
    }

    /// <summary>Called after the faults of a round have ended, until it returns null or the time for the recovery is over.</summary>
    /// <returns>A description of what has not recovered yet.</returns>
    public virtual string? FindUnsettled() => null;

    /// <summary>Called when the site has been stable for a while after a round.</summary>
    public virtual void OnRecovered()
    {
    }

    public void Fail(string evidence) => Violation ??= new Violation(name, site.Now, evidence);
}

internal sealed record Violation(string Invariant, TimeSpan Time, string Evidence)
{
    public override string ToString() => $"\"{Invariant}\" is violated at {Time.TotalSeconds:0.000} s: {Evidence}";
}
