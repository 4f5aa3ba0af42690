using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Top;
using HaActors.Net.Certificates;
using HaActors.Net.Traffic;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Top;

public sealed class RankingTests : VirtualTimeTest
{
    private static readonly TopMessages.GetRanking Busiest = new(TopSubject.Paths, TopOrder.Requests, "");

    private readonly ActiveSettings _settings = new(Samples.Settings("h1", []) with
    {
        Sites = [new(["shop.test", "www.shop.test"], false, []), new(["*.test"], false, [])],
    });

    private readonly ListedHosts _listed = new();
    private readonly TopTables _tables;

    public RankingTests() => _tables = new TopTables(_settings, _listed, Clock);

    [Theory]
    [InlineData(TopOrder.Requests, "/busy /missing /failing /slow")]
    [InlineData(TopOrder.Latency, "/slow /busy /failing /missing")]
    [InlineData(TopOrder.Errors, "/failing /missing")]
    public void Paths_are_ranked_by_the_chosen_column(TopOrder order, string expected)
    {
        AddPaths(
            new("a", "/slow", new(1, 0, 0, 900, 900)),
            new("a", "/busy", new(500, 0, 0, 5000, 20)),
            new("a", "/missing", new(9, 0, 9, 0, 0)),
            new("a", "/failing", new(2, 2, 0, 2, 1)));

        Assert.Equal(expected, string.Join(' ', _tables.Rank(Busiest with { Order = order }).Select(entry => entry.Subject)));
    }

    [Fact]
    public void Names_of_a_site_count_as_one_and_other_hosts_keep_their_names()
    {
        AddPaths(Entry("shop.test", "/", 4), Entry("www.shop.test", "/", 3), Entry("a.b.test", "/", 2), Entry("other", "/", 1));

        Assert.Equal([Entry("shop.test", "/", 7), Entry("*.test", "/", 2), Entry("other", "/", 1)], _tables.Rank(Busiest).ToArray());
        Assert.Equal(Entry("shop.test", "/", 7), Assert.Single(_tables.Rank(Busiest with { Site = "www.shop.test" })));
    }

    [Fact]
    public void Listed_names_count_for_their_site()
    {
        _listed.Change([new ListedHost("customer.org", "shop.test", "sites-http", null)], []);
        AddPaths(Entry("shop.test", "/", 4), Entry("customer.org", "/", 3));

        Assert.Equal(Entry("shop.test", "/", 7), Assert.Single(_tables.Rank(Busiest with { Site = "shop.test" })));
    }

    [Fact]
    public void Site_from_a_reload_is_used_for_later_requests()
    {
        AddPaths();
        _settings.Current = _settings.Current with { Sites = [new(["new", "alias"], false, [])] };
        AddPaths(Entry("alias", "/", 1));

        Assert.Equal("new", Assert.Single(_tables.Rank(Busiest)).Host);
    }

    [Theory]
    [InlineData("", 5)]
    [InlineData("shop.test", 2)]
    public void Client_is_counted_for_one_site_or_for_all(string site, int requests)
    {
        _tables.Add(new([], [Entry("", "192.0.2.7", 5), Entry("shop.test", "192.0.2.7", 2), Entry("other", "192.0.2.7", 3)]));

        Assert.Equal(requests, Assert.Single(_tables.Rank(new(TopSubject.Clients, TopOrder.Requests, site))).Counts.Requests);
    }

    [Fact]
    public void Requests_expire_after_five_to_six_minutes()
    {
        AddPaths(Entry("a", "/", 1));
        Clock.Advance(TimeSpan.FromSeconds(359));
        AddPaths(Entry("a", "/", 2));
        Assert.Equal(3, Assert.Single(_tables.Rank(Busiest)).Counts.Requests);

        Clock.Advance(TimeSpan.FromSeconds(1));
        AddPaths();
        Assert.Equal(2, Assert.Single(_tables.Rank(Busiest)).Counts.Requests);
    }

    [Fact]
    public void Full_window_keeps_the_busiest_path_and_a_quiet_site()
    {
        var window = new TopWindow(Clock);
        window.Add([Entry("quiet", "/", 1), Entry("loud", "/", 50)]);

        window.Add(Enumerable.Range(0, 5 * TopWindow.MaxEntriesPerMinute).Select(i => Entry("loud", $"/{i}", 2)));

        Assert.InRange(window.Read().Count(), 2, TopWindow.MaxEntriesPerMinute);
        Assert.Contains(Entry("quiet", "/", 1), window.Read());
        Assert.Contains(Entry("loud", "/", 50), window.Read());
    }

    [Fact]
    public void Rankings_of_the_nodes_are_summed_and_silent_nodes_are_named()
    {
        Dictionary<string, ICanTell> nodes = new() { ["h1"] = TestActor, ["h2"] = TestActor, ["h3"] = TestActor };
        var actor = Start(RankingActor.Props(new(Busiest, nodes, ["h4"], TestActor)));
        Assert.Equal([Busiest, Busiest, Busiest], Received<TopMessages.GetRanking>());

        actor.Tell(new TopMessages.NodeRanking("h1", [Entry("a", "/x", 3), Entry("a", "/y", 2)]));
        actor.Tell(new TopMessages.NodeRanking("h2", [Entry("a", "/y", 2)]));
        Assert.Empty(Received<TopMessages.ClusterRanking>());

        var sum = Expect<TopMessages.ClusterRanking>();
        Assert.Equal([Entry("a", "/y", 4), Entry("a", "/x", 3)], sum.Entries.ToArray());
        Assert.Equal(["h3", "h4"], sum.Missing.ToArray());
    }

    private static TopEntry Entry(string host, string subject, long requests) => new(host, subject, new(requests, 0, 0, 0, 0));

    private void AddPaths(params TopEntry[] paths) => _tables.Add(new([.. paths], []));
}
