using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Commands;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Commands;

public sealed class CommandActorTests : VirtualTimeTest
{
    private static readonly Plan First = PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 2));
    private static readonly Plan Draining = First with { Epoch = 2, Drains = ["h2"] };

    [Fact]
    public void Drain_command_is_acknowledged_once_it_is_stored_and_included_in_a_placement_plan()
    {
        var commands = StartWith(Snapshots.Of(2, First));

        commands.Tell(new AdminMessages.DrainNode("h2", true));
        commands.Tell(Snapshots.Of(2, Draining));
        Acknowledge(commands, "The disk is full.");

        Assert.Equal(
            new AdminMessages.ChangeResult(true, "h2 is drained by plan 2\nThe disk is full."), Expect<AdminMessages.ChangeResult>());
    }

    [Fact]
    public void Stored_drain_command_succeeds_even_if_no_leader_makes_a_plan_in_time()
    {
        var commands = StartWith(Snapshots.Of(2, First), Timings with { MoveTimeout = TimeSpan.FromSeconds(1) });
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
    public void Reply_names_the_nodes_that_are_unreachable_or_did_not_confirm()
    {
        var commands = StartWith(Snapshots.Of(4, First).With("h3", node => node with { Reachable = false }));

        commands.Tell(new AdminMessages.SetFrontend("www", AdminState.Drain));
        commands.Tell(new IntentMessages.Written(Expect<IntentMessages.Write>().Id, "") { Unconfirmed = ["h4"] });

        Assert.Equal(["h3", "h4"], Expect<AdminMessages.ChangeResult>().Unreached.AsEnumerable());
    }

    [Theory]
    [InlineData("h1")]
    [InlineData("departed")]
    public void Pin_of_an_interrupted_drill_expires_while_that_of_another_member_stays(string node)
    {
        var intent = Services.Intent.Current = OperatorIntent.Empty
            .With(IntentKey.Pin, "v1", "h2", node: node).With(IntentKey.DrillPin, "v1", "h1", node: node)
            .With(IntentKey.Pin, "v2", "h2", node: "h2").With(IntentKey.DrillPin, "v2", "h1", node: "h2");

        StartWith(Snapshots.Of(2, First));

        Assert.Equal(["h1", "h2"], intent.Merge(Expect<IntentMessages.CleanUp>().Entries).Pins.Values);
    }

    [Fact]
    public void Full_table_refuses_a_new_server_but_no_drain()
    {
        Services.Intent.Current = OperatorIntent.Empty.Merge(
            Enumerable.Range(0, OperatorIntent.MaxEntries)
                .Select(i => IntentEntry.CreateNext(null, new IntentKey(IntentKey.Pin, $"{i}"), "", 1, "h1")));

        var commands = StartWith(Snapshots.Of(2, First));
        commands.Tell(new AdminMessages.DrainNode("h2", true));
        commands.Tell(new AdminMessages.SetServer("app", "s1", AdminState.Drain, null));
        commands.Tell(new ServerMessages.AddServer("app", ServerEntry.Create("s3", "192.0.2.1:80")));

        Assert.Equal(IntentKey.Drain, Expect<IntentMessages.Write>().Values[0].Key.Kind);
        Assert.Equal(IntentKey.ServerState, Expect<IntentMessages.Write>().Values[0].Key.Kind);
        Assert.Contains("the limit is 25000", Expect<AdminMessages.ChangeResult>(result => !result.Accepted).Text);
    }

    private IActorRef StartWith(ClusterSnapshot snapshot, NodeTimings? timings = null)
    {
        var settings = new ActiveSettings(Samples.Settings("h1", Samples.Vips(2)));
        var unreached = new UnreachedNodes(settings, Services.Wire, Services.Time);
        var commands = Start(CommandActor.Props(settings, Services.Intent, unreached, Services.Time, timings ?? Timings));
        commands.Tell(snapshot);
        return commands;
    }

    private void Acknowledge(IActorRef commands, string warning) =>
        commands.Tell(new IntentMessages.Written(Expect<IntentMessages.Write>().Id, warning));
}
