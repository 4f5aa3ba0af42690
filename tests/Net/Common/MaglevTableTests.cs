using System.Net;
using HaActors.Net.Common;

namespace HaActors.Net.Tests.Common;

public sealed class MaglevTableTests
{
    [Theory]
    [InlineData(new[] { 100 })]
    [InlineData(new[] { 100, 100, 100 })]
    [InlineData(new[] { 256, 1, 128, 64 })]
    [InlineData(new[] { 3, 7, 11, 13, 17, 19, 23, 29 })]
    public void Each_server_gets_a_share_of_the_table_within_one_percent_of_its_weight_share(int[] weights)
    {
        var entries = Entries(Table(weights));

        for (var i = 0; i < weights.Length; i++)
        {
            var share = (double)weights[i] / weights.Sum();
            Assert.InRange((double)entries.Count(each => each == i) / MaglevTable.Size, share - 0.01, share + 0.01);
        }
    }

    [Fact]
    public void Table_does_not_depend_on_the_order_of_the_servers()
    {
        (string, int)[] servers = [("web1", 100), ("web2", 50), ("db", 7), ("x", 256)];
        var one = new MaglevTable([.. servers]);
        var other = new MaglevTable([.. servers.Reverse()]);

        for (ulong hash = 0; hash < MaglevTable.Size; hash++)
            Assert.Equal(servers[one[hash]].Item1, servers[servers.Length - 1 - other[hash]].Item1);
    }

    [Fact]
    public void Client_hash_and_selected_server_are_stable_across_versions()
    {
        var table = Table([100, 100, 100, 100, 100]);

        string[] clients = ["192.0.2.1", "192.0.2.2", "198.51.100.77", "2001:db8::1", "2001:db8::2"];
        Assert.Equal("23441", string.Concat(clients.Select(client => table[StableHash.Compute(IPAddress.Parse(client))])));
        Assert.Equal(StableHash.Compute(IPAddress.Parse("192.0.2.1")), StableHash.Compute(IPAddress.Parse("::ffff:192.0.2.1")));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    [InlineData(50)]
    public void Removing_a_server_remaps_at_most_6_percent_of_the_table_among_other_servers(int count)
    {
        var all = Entries(Table([.. Enumerable.Repeat(100, count)]));
        for (var lost = 0; lost < Math.Min(count, 5); lost++)
        {
            int[] kept = [.. Enumerable.Range(0, count).Where(i => i != lost)];
            var table = new MaglevTable([.. kept.Select(i => ($"s{i}", 100))]);
            var moved = Enumerable.Range(0, MaglevTable.Size).Count(i => all[i] != lost && all[i] != kept[table[(ulong)i]]);

            // The paper's figure 12 has a few percent; a plain modulo would move nearly all.
            Assert.InRange((double)moved / MaglevTable.Size, 0, 0.06);
        }
    }

    [Fact]
    public void Changing_one_weight_remaps_at_most_6_percent_of_the_table_from_other_servers()
    {
        var before = Entries(Table([100, 100, 100, 100]));
        var after = Entries(Table([100, 100, 100, 50]));

        var moved = before.Zip(after).Count(pair => pair.First != 3 && pair.First != pair.Second);
        Assert.InRange((double)moved / MaglevTable.Size, 0, 0.06);
    }

    private static MaglevTable Table(int[] weights) => new([.. weights.Select((weight, i) => ($"s{i}", weight))]);

    private static int[] Entries(MaglevTable table) => [.. Enumerable.Range(0, MaglevTable.Size).Select(i => table[(ulong)i])];
}
