using HaActors.Actors.ListedNames;
using HaActors.Actors.Model;

namespace HaActors.Actors.Tests.ListedNames;

public sealed class NameTableTests
{
    private readonly NameTable _table = new(TimeProvider.System);

    [Fact]
    public void Merge_does_not_depend_on_order_or_duplicates()
    {
        ListedName[] entries = [Entry("a.org", 1), Entry("a.org", 2), Entry("a.org", 2, isRemoved: true), Entry("b.org", 1)];
        var reversed = new NameTable(TimeProvider.System);

        _table.Merge([.. entries, .. entries]);
        reversed.Merge(entries.Reverse());

        Assert.Equal(entries[2..], _table.Entries.OrderBy(entry => entry.Name));
        Assert.Equal(entries[2..], reversed.Entries.OrderBy(entry => entry.Name));
    }

    [Fact]
    public void Removal_wins_over_a_node_whose_clock_is_ahead()
    {
        _table.Merge([Entry("a.org", long.MaxValue / 2)]);

        _table.Write("app.com", ["a.org"], isRemoved: true, ListedName.Command);

        Assert.True(Assert.Single(_table.Entries).IsRemoved);
    }

    [Fact]
    public void Only_the_oldest_removals_are_forgotten()
    {
        _table.Merge([Entry("kept.org", 0), .. Enumerable.Range(0, NameTable.KeptRemovals + 1).Select(i => Entry($"c{i}.org", i, true))]);

        Assert.Equal((1, 0, 1), (_table.Find("kept.org").Length, _table.Find("c0.org").Length, _table.Find("c1.org").Length));
    }

    private static ListedName Entry(string name, long stamp, bool isRemoved = false) => new(name, "app.com", isRemoved, "", stamp, stamp);
}
