namespace HaActors.Lab.Explore.Faults;

/// <summary>
/// A failure or operator action that a schedule injects. A new kind of fault must also be added to <see cref="ScheduleGenerator"/>.
/// </summary>
internal abstract record Fault
{
    /// <summary>For the printed schedule, such as "kill h2".</summary>
    public abstract string Description { get; }

    /// <summary>
    /// The nodes that this fault impairs, either in their process or in their network path for client traffic and adverts. The invariants
    /// tolerate failures of these nodes.
    /// </summary>
    public virtual IReadOnlyList<string> Disturbs => [];

    public virtual Impact Impact => Impact.Unreachable;

    /// <summary>True if the two faults cannot be in the same round, because healing one would undo the other.</summary>
    public virtual bool ConflictsWith(Fault other) => Description == other.Description;

    public abstract void Inject(ExplorerSite site);

    /// <summary>Removes the fault, without waiting for the cluster to recover.</summary>
    public virtual void Heal(ExplorerSite site)
    {
    }
}

/// <summary>What a fault does to the nodes that it disturbs.</summary>
internal enum Impact
{
    Unreachable,

    /// <summary>The nodes remain reachable, so they must keep their connections.</summary>
    Degraded,

    Ended,
}
