using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Intent;

public sealed class LegacyIntentTests
{
    private static readonly Plan Legacy =
        Plan.None with { Epoch = 5, Leader = "old", Drains = ["h3"], Pins = Plan.None.Pins.Add("v1", "h2") };

    [Fact]
    public void Updated_legacy_plan_replaces_previously_imported_drains_and_pins()
    {
        var intent = Import(Import(OperatorIntent.Empty, Legacy with { Epoch = 4, Drains = ["h1"] }), Legacy);

        Assert.Equal(["h3"], intent.Drains);
        Assert.Equal(Legacy.Pins, intent.Pins);
    }

    [Fact]
    public void Plan_from_a_node_that_started_alone_does_not_remove_imported_drains_or_pins()
    {
        var intent = Import(Import(OperatorIntent.Empty, Legacy), Plan.None with { Origin = 100, Epoch = 1, Leader = "alone" });

        Assert.Equal(["h3"], intent.Drains);
        Assert.Equal(Legacy.Pins, intent.Pins);
    }

    [Fact]
    public void Imported_plan_does_not_undo_a_later_command()
    {
        var intent = Import(OperatorIntent.Empty, Legacy).With(IntentKey.Drain, "h3", "");

        Assert.False(LegacyIntent.NeedsImport(intent, Legacy));
        Assert.False(LegacyIntent.NeedsImport(intent, Legacy with { Epoch = 4 }));
        Assert.True(LegacyIntent.NeedsImport(intent, Legacy with { Epoch = 6 }));
    }

    [Fact]
    public void Leader_does_not_plan_until_the_drains_and_pins_of_an_older_release_are_imported()
    {
        var picture = Snapshots.Of(3, Legacy);

        Assert.False(PlanningPolicy.MayPlan(picture, waited: true));
        Assert.True(PlanningPolicy.MayPlan(picture with { Intent = Import(OperatorIntent.Empty, Legacy) }, waited: true));
    }

    [Fact]
    public void Importing_the_same_legacy_overrides_again_does_not_undo_a_later_command()
    {
        TrafficOverride[] records = [new("", "www", "drain", -1, 7, "h2"), new("app", "s1", "maint", 50, 9, "h2")];

        var intent = OperatorIntent.Empty.Merge(LegacyIntent.FromOverrides(OperatorIntent.Empty, records));
        var later = intent.With(IntentKey.ServerState, "app/s1", "ready", now: 10);

        Assert.Equal(records, intent.Overrides.Entries.Values);
        Assert.Empty(LegacyIntent.FromOverrides(later, records));
        Assert.Equal((AdminState.Ready, 50), (later.Overrides.StateOf("app", "s1"), later.Overrides.WeightOf("app", "s1", 100)));
    }

    private static OperatorIntent Import(OperatorIntent intent, Plan plan) =>
        intent.Merge(LegacyIntent.FromPlan(intent, plan, DateTimeOffset.UnixEpoch, "h1"));
}
