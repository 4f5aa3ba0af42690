using HaActors.Net.Forwarding;

namespace HaActors.Net.Tests.Forwarding;

public sealed class ServerScheduleTests
{
    [Fact]
    public void Cycle_interleaves_servers_in_proportion_to_weight()
    {
        Assert.Equal("0102010", string.Concat(ServerSchedule.BuildRoundRobinCycle([200, 100, 50])));
        Assert.Equal("0", string.Concat(ServerSchedule.BuildRoundRobinCycle([256])));
        Assert.Empty(ServerSchedule.BuildRoundRobinCycle([]));
    }

    [Fact]
    public void Long_cycle_rounds_weights_and_keeps_every_server()
    {
        var turns = ServerSchedule.BuildRoundRobinCycle([.. Enumerable.Range(0, 400).Select(i => i % 2 == 0 ? 255 : 1 + (i % 7))]);

        Assert.InRange(turns.Length, 400, 2000);
        Assert.Equal(400, turns.Distinct().Count());
    }

    [Fact]
    public void Removing_a_server_moves_few_slots_of_other_servers()
    {
        var all = Enumerable.Range(0, 10).Select(i => ($"s{i}", 100)).ToArray();
        var before = ServerSchedule.BuildHashTable([.. all]);
        var after = ServerSchedule.BuildHashTable([.. all.Where(server => server.Item1 != "s3")]);

        string[] rest = [.. all.Select(server => server.Item1).Where(name => name != "s3")];
        var moved = before.Zip(after).Count(slot => slot.First != 3 && all[slot.First].Item1 != rest[slot.Second]);
        Assert.InRange(moved, 0, ServerSchedule.Slots / 10);
        Assert.All(before.CountBy(server => server), share => Assert.InRange(share.Value, 101, 104));
    }
}
