using System.Net;
using HaActors.Actors.Traffic.Limits;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Actors.Tests.Traffic.Limits;

public sealed class BanRegistryTests
{
    private static readonly IPNetwork Client = IPNetwork.Parse("192.0.2.1/32");
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow;

    [Fact]
    public void Long_ban_replaced_by_a_shorter_ban_is_not_reinstated_when_the_shorter_ban_expires()
    {
        var (here, table) = (new BanRegistry(), new BanTable());
        var first = here.CreateEntry(Client, Start, TimeSpan.FromHours(1), "h1", "");
        here.TryMerge(first, table, Start);
        here.TryMerge(here.CreateEntry(Client, Start, TimeSpan.FromMinutes(1), "h1", ""), table, Start);

        var later = Start + TimeSpan.FromMinutes(2);
        here.RemoveExpired(table, later);
        Assert.False(here.TryMerge(first, table, later));

        // A node that knows only the first ban accepts the second one, although it has expired.
        var (there, itsTable) = (new BanRegistry(), new BanTable());
        there.TryMerge(first, itsTable, Start);
        Assert.True(there.TryMerge(Assert.Single(here.All), itsTable, later));
        Assert.Equal(here.All, there.All);

        here.RemoveExpired(table, Start + TimeSpan.FromHours(2));
        Assert.Empty(here.All);
    }

    [Fact]
    public void Record_of_a_short_ban_is_kept_until_the_older_longer_ban_that_it_replaces_would_expire()
    {
        var (registry, table) = (new BanRegistry(), new BanTable());
        var older = new BanRegistry().CreateEntry(Client, Start, TimeSpan.FromHours(1), "h1", "");
        var newer = new BanRegistry().CreateEntry(Client, Start.AddSeconds(1), TimeSpan.FromMinutes(1), "h2", "");

        Assert.True(registry.TryMerge(newer, table, Start.AddSeconds(1)));
        Assert.True(registry.TryMerge(older, table, Start.AddSeconds(2)));
        Assert.False(registry.TryMerge(older, table, Start.AddSeconds(3)));

        Assert.Equal((newer.EndUnixMs, older.EndUnixMs), (registry.Find(Client)!.EndUnixMs, registry.Find(Client)!.KeptUnixMs));
        Assert.Equal(newer.EndUnixMs, Assert.Single(table.All()).EndUnixMs);
    }
}
