using HaActors.Actors.Intent;
using HaActors.Actors.Serialization;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Intent;

public sealed class OperatorIntentTests
{
    private static readonly OperatorIntent Empty = OperatorIntent.Empty;

    [Fact]
    public void State_and_weight_of_one_server_merge_separately()
    {
        var merged =
            Empty.With(IntentKey.ServerState, "app/s1", "maint").Merge(Empty.With(IntentKey.ServerWeight, "app/s1", "50", 2, "h2"));

        Assert.Equal((AdminState.Maint, 50), (merged.Overrides.StateOf("app", "s1"), merged.Overrides.WeightOf("app", "s1", 100)));
    }

    [Fact]
    public void Weight_override_does_not_change_the_configured_admin_state()
    {
        var overrides = Empty.With(IntentKey.ServerWeight, "app/s1", "7").Overrides;

        Assert.Equal(AdminState.Maint, overrides.StateOf("app", "s1", isDisabled: true));
        Assert.Equal(AdminState.Ready, overrides.StateOf("app", "s1"));
    }

    [Fact]
    public void Clearing_a_weight_override_restores_the_configured_weight() => Assert.Equal(
        100,
        Empty.With(IntentKey.ServerWeight, "app/s1", "7").With(IntentKey.ServerWeight, "app/s1", "").Overrides.WeightOf("app", "s1", 100));

    [Fact]
    public void Tombstone_prevents_an_old_drain_command_from_reappearing_even_if_the_clock_was_set_back()
    {
        var drained = Empty.With(IntentKey.Drain, "h3", OperatorIntent.Drained, now: 5000);
        var undrained = drained.With(IntentKey.Drain, "h3", "", now: 10, node: "h2");

        Assert.Equal(["h3"], drained.Drains);
        Assert.Empty(undrained.Merge(drained).Drains);
        Assert.Empty(drained.Merge(undrained).Drains);
    }

    [Fact]
    public void Only_concurrent_writes_of_different_values_conflict()
    {
        var key = new IntentKey(IntentKey.Pin, "web");
        var first = IntentEntry.CreateNext(null, key, "h1", 1, "h1");
        var twoLater = IntentEntry.CreateNext(IntentEntry.CreateNext(first, key, "h2", 2, "h2"), key, "h3", 3, "h3");

        Assert.False(twoLater.ConflictsWith(first));
        Assert.False(IntentEntry.CreateNext(null, key, "h1", 2, "h2").ConflictsWith(first));
        Assert.True(IntentEntry.CreateNext(null, key, "h2", 2, "h2").ConflictsWith(first));
        Assert.True(twoLater.ConflictsWith(IntentEntry.CreateNext(first, key, "", 2, "h1")));
    }

    [Fact]
    public void Replicas_converge_to_identical_bytes_for_any_merge_order()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var nodes = new[] { Empty, Empty, Empty };
            for (var step = 0; step < 20; step++)
            {
                var i = random.Next(nodes.Length);
                nodes[i] = random.Next(3) == 0
                    ? nodes[i].Merge(nodes[random.Next(nodes.Length)])
                    : nodes[i].With(
                        IntentKey.Pin, $"v{random.Next(2)}", $"h{random.Next(2)}", now: random.Next(4), node: $"h{random.Next(2)}");
            }

            var (one, other) = (nodes[0].Merge(nodes[1]).Merge(nodes[2]), nodes[2].Merge(nodes[0].Merge(nodes[1]).Merge(nodes[1])));
            Assert.Equal(BytesOf(one), BytesOf(other));
            Assert.Equal(one.Digest, other.Digest);
        }
    }

    [Fact]
    public void Entry_of_an_unknown_kind_survives_a_serialization_round_trip()
    {
        var shard = IntentShard.Of(Empty.With("of-a-later-release", "x", "y").Entries.Values);

        Assert.Equal("y", Assert.Single(IntentShardCodec.Read(IntentShardCodec.Write(shard))!.Entries.Values).Value);
    }

    [Fact]
    public void Damaged_or_invalid_shard_is_rejected()
    {
        var invalid = IntentShard.Of([new IntentEntry(IntentKey.Forgotten, "h3", "x", long.MaxValue, "h1", [])]);

        Assert.Null(IntentShardCodec.Read([1, 2, 3]));
        Assert.Null(IntentShardCodec.Read(IntentShardCodec.Write(invalid)));
    }

    [Fact]
    public void Shard_of_a_full_operator_state_serializes_to_at_most_60_kB()
    {
        var random = new Random(1);
        var entries = Enumerable.Range(0, OperatorIntent.MaxEntries).Select(i =>
        {
            var key = new IntentKey(IntentKey.ServerState, $"{random.GetHexString(63)}/{random.GetHexString(63)}");
            return IntentEntry.CreateNext(
                IntentEntry.CreateNext(null, key, "drain", random.Next(), "h1"), key, "maint", random.Next(), "h2");
        });

        Assert.InRange(IntentShard.Split(entries).Max(each => IntentShardCodec.Write(each.Shard).Length), 1, 60_000);
    }

    private static byte[] BytesOf(OperatorIntent intent) => IntentShardCodec.Write(IntentShard.Of(intent.Entries.Values));
}
