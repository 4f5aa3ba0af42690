using HaActors.Lab.Network.Rough;

namespace HaActors.Lab.Explore.Faults;

/// <summary>Sets the wall clock of a node ahead or back. Healing corrects it. The monotonic clock is not affected.</summary>
internal sealed record ClockStep(string Node, int Seconds) : Fault
{
    public override string Description => $"step the clock of {Node} by {Seconds} s";

    /// <summary>Must be called before the nodes start.</summary>
    public static void Prepare(ExplorerSite site, Schedule schedule)
    {
        var steps = schedule.Rounds.SelectMany(round => round.Steps).Select(step => step.Fault).OfType<ClockStep>();
        foreach (var node in steps.Select(step => step.Node).Distinct())
            site.Clocks[node] = SteppedClock.AttachTo(site.GetNode(node));
    }

    public override bool ConflictsWith(Fault other) => other is ClockStep step && step.Node == Node;

    public override void Inject(ExplorerSite site) => site.Clocks[Node].Step(TimeSpan.FromSeconds(Seconds));

    public override void Heal(ExplorerSite site) => site.Clocks[Node].Step(TimeSpan.Zero);
}
