using System.Net;
using HaActors.Actors.Model;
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

        Assert.Equal(newer with { KeptUnixMs = older.EndUnixMs }, Assert.Single(registry.Find(Client)));
        Assert.Equal(newer.EndUnixMs, Assert.Single(table.All()).EndUnixMs);
    }

    [Fact]
    public void Bans_and_removals_have_the_same_effect_in_any_order()
    {
        var now = Start.ToUnixTimeMilliseconds();
        var abuse = new Ban("192.0.2.1", now + 1, now + 900_000, false, "h1", "abuse");
        Ban[] entries =
        [
            abuse,
            abuse with { SetUnixMs = now + 2, IsLifted = true },
            abuse with { SetUnixMs = now + 3, EndUnixMs = now + 500_000, Cause = "spam" },
            abuse with { SetUnixMs = now + 4, EndUnixMs = now + 700_000, Cause = "login" },
            abuse with { SetUnixMs = now + 5, EndUnixMs = now + 5, Cause = "login" },
            abuse with { SetUnixMs = now + 6, OriginalUnixMs = abuse.SetUnixMs },
        ];
        for (var seed = 0; seed < 100; seed++)
        {
            var (registry, table) = (new BanRegistry(), new BanTable());
            new Random(seed).Shuffle(entries);
            foreach (var entry in entries)
                registry.TryMerge(entry, table, Start);

            Assert.Equal(now + 500_000, Assert.Single(table.All()).EndUnixMs);
        }
    }

    [Theory]
    [InlineData("www: crowd, src conn-rate 1/10s", true, false)]
    [InlineData("www: crowd, src/24 conn-cur 5", true, false)]
    [InlineData("www: NAME", true, false)]
    [InlineData("fail2ban: login", true, true)]
    [InlineData("abuse", true, true)]
    public void Ban_of_a_limit_closes_connections_only_on_its_frontend(string cause, bool closesWww, bool closesMail)
    {
        var (registry, table) = (new BanRegistry(), new BanTable());
        var ban = registry.CreateEntry(Client, Start, TimeSpan.FromHours(1), "h1", cause.Replace("NAME", new string('a', 99)));

        registry.TryMerge(ban, table, Start);

        byte[] address = [192, 0, 2, 1];
        Assert.True(table.Contains(address));
        Assert.Equal((closesWww, closesMail), (table.Contains(address, "www"), table.Contains(address, "mail")));
    }
}
