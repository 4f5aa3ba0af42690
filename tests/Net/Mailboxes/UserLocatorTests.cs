using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Mailboxes;

public sealed class UserLocatorTests
{
    private static readonly MailboxRules Weighted = new(
        MailStorage.Shared, [new("10.0.0.21", 100), new("10.0.0.22", 100), new("2001:db8::23", 50), new("mail4.example.com", 200)]);

    private static readonly string[] Users = [.. Enumerable.Range(0, 20_000).Select(number => $"user{number}@example.com")];

    /// <summary>A second implementation computed these. If one changes, an upgrade puts users on two servers.</summary>
    [Theory]
    [InlineData("alice", "0132")]
    [InlineData("bob", "0312")]
    [InlineData("carol", "0312")]
    [InlineData("alice@example.com", "3102")]
    [InlineData("bob@example.com", "2013")]
    [InlineData("dave@example.org", "1320")]
    [InlineData("jürgen@example.com", "1302")]
    [InlineData("postmaster", "2130")]
    [InlineData("user1", "3201")]
    [InlineData("user2", "3120")]
    [InlineData("user3", "3021")]
    [InlineData("user4", "2310")]
    public void Hosts_are_chosen_in_the_order_of_the_test_vectors(string user, string order)
    {
        List<string> gone = [];
        foreach (var expected in order.Select(digit => Weighted.Hosts[digit - '0'].Name))
        {
            Assert.Equal(expected, HostOf(Place(Weighted, [.. gone]), user));
            gone.Add(expected);
        }
    }

    [Fact]
    public void Users_are_shared_by_weight()
    {
        var locator = Place(Weighted);

        var counts = Users.CountBy(user => HostOf(locator, user)!).ToDictionary();

        Assert.All(Weighted.Hosts, host => Assert.InRange(counts[host.Name] * 450.0 / Users.Length / host.Weight, 0.94, 1.06));
    }

    [Fact]
    public void Host_that_leaves_or_comes_moves_only_its_own_users()
    {
        var all = Place(Weighted);
        var failed = Place(Weighted, "10.0.0.22");
        var removed = Place(Weighted with { Hosts = Weighted.Hosts.RemoveAt(1) });

        Assert.All(Users, user => Assert.Equal(HostOf(all, user) == "10.0.0.22", HostOf(all, user) != HostOf(failed, user)));
        Assert.All(Users, user => Assert.Equal(HostOf(failed, user), HostOf(removed, user)));
    }

    [Theory]
    [InlineData("Alice", "alice@example.com")]
    [InlineData("ALICE@Example.ORG", "alice@example.org")]
    [InlineData("alice*boss@example.org", "alice@example.com")]
    [InlineData("alice@example.org*boss*x", "alice@example.org")]
    [InlineData("JÜRGEN", "jÜrgen@example.com")]
    public void Name_is_cut_lowered_and_completed(string name, string key)
    {
        var rules = Weighted with { DefaultDomain = "example.com", MasterSeparator = "*" };

        var normalized = UserName.Normalize(Encoding.UTF8.GetBytes(name), rules, new byte[UserName.MaxKeyLength]);

        Assert.Equal(key, Encoding.UTF8.GetString(normalized));
    }

    [Theory]
    [InlineData("Boss@example.com", "b", PlaceReason.MappedUser)]
    [InlineData("clerk@example.com", "c", PlaceReason.MappedDomain)]
    [InlineData("clerk@sub.example.com", "a", PlaceReason.DefaultServer)]
    [InlineData("example.com", "a", PlaceReason.DefaultServer)]
    public void Entry_for_the_user_wins_over_the_domain_and_the_default(string user, string host, PlaceReason reason)
    {
        var rules = Map(MailboxRules.Shared("a", "b", "c"), ("boss@example.com", "b"), ("@example.com", "c"));

        var place = Place(rules with { Storage = MailStorage.Local, DefaultServer = "a" }).Locate(Encoding.UTF8.GetBytes(user));

        Assert.Equal((host, reason), (place.Host?.Name, place.Reason));
    }

    [Fact]
    public void Mapped_user_of_a_missing_host_moves_only_with_shared_storage()
    {
        var shared = Map(MailboxRules.Shared("a", "b"), ("out", "b"), ("unknown", "c"));

        Assert.Equal("a", HostOf(Place(shared, "b"), "out"));
        Assert.Equal("a", HostOf(Place(shared, "b"), "unknown"));
        Assert.Null(HostOf(Place(shared with { Storage = MailStorage.Local, DefaultServer = "a" }), "unknown"));
    }

    [Fact]
    public void Host_with_weight_0_has_only_mapped_users()
    {
        var locator = Place(Map(new MailboxRules(MailStorage.Shared, [new("a", 0), new("b", 1)]), ("boss", "a")));

        Assert.Equal("a", HostOf(locator, "boss"));
        Assert.All(Users, user => Assert.Equal("b", HostOf(locator, user)));
    }

    [Fact]
    public void Moved_user_waits_until_the_order_is_settled_even_after_moving_back()
    {
        var rules = Map(MailboxRules.Shared("a", "b"), ("moves", "a"), ("stays", "b"));
        var first = UserDirectory.Empty.With(PlacementOrder.Settled(rules));
        var away = Order(rules, version: 2, "a");
        var back = Order(rules, version: 3);

        Assert.Equal(UserRoute.Wait, first.With(away).Route("moves"u8, out _));
        Assert.Equal(UserRoute.Wait, first.With(away).With(back).Route("moves"u8, out _));
        Assert.Equal(UserRoute.Server, first.With(away).With(back).Route("stays"u8, out _));
        Assert.Equal(UserRoute.Server, first.With(away).With(away with { IsSettled = true }).Route("moves"u8, out var host));
        Assert.Equal("b", host);
    }

    [Fact]
    public void All_users_wait_in_a_directory_that_does_not_know_the_past()
    {
        var rules = MailboxRules.Shared("a");
        var settled = UserDirectory.Empty.With(PlacementOrder.Settled(rules));
        var forgetful = Enumerable.Range(2, 100).Aggregate(settled, (users, version) => users.With(Order(rules, version)));

        Assert.Equal(UserRoute.Wait, UserDirectory.Empty.With(Order(rules, version: 1)).Route("ann"u8, out _));
        Assert.Equal(UserRoute.Wait, settled.With(null).Route("ann"u8, out _));
        Assert.Equal(UserRoute.Wait, forgetful.Route("ann"u8, out _));
    }

    [Fact]
    public void Routing_allocates_nothing()
    {
        var rules = Map(Weighted with { DefaultDomain = "example.com" }, ("boss@example.com", "10.0.0.21"));
        var users = UserDirectory.Empty.With(PlacementOrder.Settled(rules)).With(Order(rules, version: 2, "10.0.0.21"));

        Allocations.AssertNone(() =>
        {
            users.Route("Boss"u8, out _);
            users.Route("clerk"u8, out _);
        });
    }

    [Fact]
    public void Encoded_rules_keep_their_digest_and_survive_any_damage_without_an_exception()
    {
        var rules = Map(Weighted with { DefaultDomain = "example.com", MasterSeparator = "*" }, ("boss@example.com", "10.0.0.21"));
        var encoded = RulesCodec.Encode(rules);

        Assert.Equal("f56ec5c9db5ed9f768f22ff0", RulesCodec.Digest(rules));
        Assert.Equal(encoded, RulesCodec.Encode(RulesCodec.Decode(encoded)!));
        foreach (var (index, value) in encoded.Index().SelectMany(each => new byte[] { 0, 10, 127, 255 }.Select(x => (each.Index, x))))
        {
            if (RulesCodec.Decode([.. encoded[..index], value, .. encoded[(index + 1)..]]) is { } damaged)
                Assert.DoesNotContain('\n', HostOf(Place(damaged), "boss") ?? "");
        }
    }

    private static MailboxRules Map(MailboxRules rules, params (string Key, string Host)[] entries) =>
        rules.WithMap(entries.ToDictionary(entry => UserMap.Hash(Encoding.UTF8.GetBytes(entry.Key)), entry => entry.Host));

    private static PlacementOrder Order(MailboxRules rules, int version, params string[] gone)
    {
        var placement = PlacementOrder.Settled(rules).Placement with
        {
            Version = version,
            Hosts = [.. rules.Hosts.Select(host => host with { IsOut = gone.Contains(host.Name) })],
        };
        return new PlacementOrder(rules, placement, IsSettled: false);
    }

    private static UserLocator Place(MailboxRules rules, params string[] gone) => new(rules, Order(rules, version: 1, gone).Placement);

    private static string? HostOf(UserLocator locator, string user) => locator.Locate(Encoding.UTF8.GetBytes(user)).Host?.Name;
}
