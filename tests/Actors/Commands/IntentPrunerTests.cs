using HaActors.Actors.Commands;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Commands;

public sealed class IntentPrunerTests
{
    private static readonly OperatorIntent InUse = OperatorIntent.Empty
        .With(IntentKey.Drain, "h2", "drained")
        .With(IntentKey.ServerState, "app/s1", "maint")
        .With(IntentKey.ServerState, "app/only-on-h2", "maint")
        .With(IntentKey.ServerState, "renamed/s1", "maint");

    private readonly ManualClock _clock = new();
    private readonly IntentPruner _pruner;

    public IntentPrunerTests() => _pruner = new IntentPruner(_clock);

    [Fact]
    public void Setting_of_a_vanished_server_is_removed_after_the_grace_period()
    {
        var intent = InUse.With(IntentKey.ServerState, "app/gone", "drain");
        Assert.Same(intent, Prune(intent));

        _clock.Advance(IntentPruner.GracePeriod);

        Assert.Equal(ValuesOf(InUse), ValuesOf(Prune(intent)));
    }

    [Fact]
    public void Crowded_table_shrinks_and_a_returning_node_restores_nothing()
    {
        var away = InUse.With(IntentKey.AddedServer, "app/old", "old 192.0.2.1:80");
        var crowded = away.With(IntentKey.AddedServer, "app/old", "").Merge(Enumerable.Range(0, IntentPruner.CrowdedEntries)
            .Select(i => IntentEntry.CreateNext(null, new(IntentKey.ServerState, $"app/g{i}"), "drain", 100 + i, "h1")));

        var pruned = Prune(crowded);

        Assert.Equal(ValuesOf(InUse), ValuesOf(pruned));
        Assert.Equal(InUse.Entries.Count + IntentShard.Keys.Length, pruned.Entries.Count);
        Assert.Same(pruned, pruned.Merge(away).Merge(crowded));
        Assert.Equal(pruned.Digest, away.Merge(pruned).Digest);
        Assert.All(
            IntentShard.Split(pruned.Entries.Values),
            each => Assert.Subset(ValuesOf(away.Merge(each.Shard.Entries.Values)).ToHashSet(), ValuesOf(InUse).ToHashSet()));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(7, false)]
    public void Pruning_waits_for_a_member_with_other_commands(long digest, bool mayPrune) =>
        Assert.Equal(mayPrune, IntentPruner.MayPrune(Snapshots.Of(2)
            .Reporting("h1", report => report with { IntentDigest = 0 })
            .Reporting("h2", report => report with { IntentDigest = digest })));

    private static IEnumerable<string> ValuesOf(OperatorIntent intent) =>
        intent.Entries.Values.Where(entry => entry.Value.Length > 0).Select(OrphanedCommands.Describe);

    private OperatorIntent Prune(OperatorIntent intent)
    {
        var snapshot = Snapshots.Of(2).With(new ClusterMessages.HealthReport("h2", 1, 1, "app", [new("only-on-h2", "up", "", "", 0, 0)]));
        return intent.Merge(_pruner.Prune(Samples.Settings("h1", []), snapshot with { Intent = intent }));
    }
}
