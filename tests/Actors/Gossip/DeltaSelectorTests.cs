using HaActors.Actors.Gossip;

namespace HaActors.Actors.Tests.Gossip;

public sealed class DeltaSelectorTests
{
    private readonly DeltaSelector<(string Name, int Value)> _filter = new(entry => entry.Name, (before, now) => before.Value == now.Value);

    [Fact]
    public void Changed_entries_are_sent_immediately_and_the_rest_in_rotation()
    {
        var table = Enumerable.Range(0, 12).Select(i => ($"b{i:00}", 0)).ToArray();
        Assert.Equal(table, _filter.SelectForNextReport(table));
        table[7] = ("b07", 1);
        Assert.Equal([table[7]], _filter.SelectForNextReport(table));
        for (var report = 3; report < 6; report++)
            Assert.Empty(_filter.SelectForNextReport(table));

        // The most recently sent entry is repeated last.
        foreach (var entry in table.Except([table[7]]).Append(table[7]))
        {
            Assert.Equal([entry], _filter.SelectForNextReport(table));
            Assert.Empty(_filter.SelectForNextReport(table));
            Assert.Empty(_filter.SelectForNextReport(table));
        }
    }
}
