using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Commands;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Commands;

public sealed class CommandActorTests : ActorTest
{
    private static readonly Plan First = PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 2));
    private static readonly Plan Draining = First with { Epoch = 2, Drains = ["h2"] };

    [Fact]
    public void Drain_command_is_acknowledged_once_it_is_stored_and_included_in_a_placement_plan()
    {
        var commands = StartWith(CreateSnapshot(2, First));

        commands.Tell(new AdminMessages.DrainNode("h2", true));
        commands.Tell(CreateSnapshot(2, Draining));
        Acknowledge(commands, "The disk is full.");

        Assert.Equal(
            new AdminMessages.ChangeResult(true, "h2 is drained by plan 2\nThe disk is full."), Expect<AdminMessages.ChangeResult>());
    }

    [Fact]
    public void Stored_drain_command_succeeds_even_if_no_leader_makes_a_plan_in_time()
    {
        var commands = StartWith(CreateSnapshot(2, First), Timings with { MoveTimeout = TimeSpan.FromSeconds(1) });
        Services.Intent.Current = OperatorIntent.Empty.With(IntentKey.Drain, "h2", OperatorIntent.Drained);

        commands.Tell(new AdminMessages.DrainNode("h2", true));

        Assert.Equal(
            new AdminMessages.ChangeResult(true, "h2 is drained. No leader made a plan within 1 s; the next plan applies it.")
            {
                IsRedundant = true,
            },
            Expect<AdminMessages.ChangeResult>());
    }

    [Fact]
    public void Command_that_exceeds_the_limit_on_entries_is_refused()
    {
        Services.Intent.Current = OperatorIntent.Empty.Merge(
            Enumerable.Range(0, OperatorIntent.MaxEntries)
                .Select(i => IntentEntry.CreateNext(null, new IntentKey(IntentKey.Pin, $"{i}"), "", 1, "h1")));

        StartWith(CreateSnapshot(2, First)).Tell(new AdminMessages.DrainNode("h2", true));

        Assert.Contains("the limit is 25000", Expect<AdminMessages.ChangeResult>(result => !result.Accepted).Text);
    }

    private IActorRef StartWith(ClusterSnapshot snapshot, NodeTimings? timings = null)
    {
        var commands =
            Start(CommandActor.Props(new ActiveSettings(Samples.Settings("h1", Samples.Vips(2))), Services.Intent, timings ?? Timings));
        commands.Tell(snapshot);
        return commands;
    }

    private void Acknowledge(IActorRef commands, string warning) =>
        commands.Tell(new IntentMessages.Written(Expect<IntentMessages.Write>().Id, warning));
}
