using HaActors.Net.Traffic;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Tests <c>session-cookie</c> and the other forms of <c>stick</c> that store hashes.</summary>
public sealed class LearnedSessionTests : SiteProxyTest
{
    private const string Id = "0123456789ABCDEF0123456789ABCDEF0123456789ABCDEF0123456789ABCDEF-";
    private const string Pair = "to = [@A, @B], backend.balance = roundrobin";

    [Theory]
    [InlineData("/", "/")]
    [InlineData("/login", "/x.css")]
    [InlineData("/", "/slow")]
    public async Task Session_stays_on_the_server_that_has_set_it_in_all_paths(string login, string later)
    {
        Configure($$"""
            "a.test" { {{Pair}}, session-cookie = SID, paths { "/login".log = off, "*.css".timeout = 9s, "/slow".timeout = 1m } }
            """);

        for (var i = 0; i < 6; i++)
        {
            var reply = await GetAsync($"a.test{login}?h=Set-Cookie:SID={Id}{i}%3BPath=/&h=Set-Cookie:theme=dark");
            Assert.Equal($"SID={Id}{i};Path=/,theme=dark", reply["Set-Cookie"]);
            Assert.Equal(reply.Body[..1], await FindServersAsync(later, $"Cookie: SID=old; a=b; SID={Id}{i}"));
        }

        Assert.Equal(6, ReadEntries().Count);
        Assert.All(ReadEntries(), entry => Assert.DoesNotContain(Id[..9], entry.Key));
    }

    [Fact]
    public async Task Session_moves_once_when_its_server_is_lost_although_no_server_sets_it_again()
    {
        Configure($"\"a.test\" {{ {Pair}, session-cookie = SID }}");
        var first = (await GetAsync($"a.test/?h=Set-Cookie:SID={Id}")).Body[..1];
        var stored = Assert.Single(ReadEntries()).Server;

        await (first == "A" ? A : B).DisposeAsync();

        Assert.Equal(first == "A" ? "B" : "A", await FindServersAsync("/", $"Cookie: SID={Id}"));
        Assert.NotEqual(stored, Assert.Single(ReadEntries()).Server);
    }

    [Theory]
    [InlineData("learn cook(SID)", "AB", 0)]
    [InlineData("on cook(SID) learn", "[AB]", 1)]
    public async Task Value_that_no_server_has_set_is_stored_only_on_request(string stick, string servers, int entries)
    {
        Configure($"\"a.test\" {{ {Pair}, backend.stick = \"{stick}\" }}");

        Assert.Matches($"^{servers}$", await FindServersAsync("/", "Cookie: SID=invented"));
        Assert.Equal(entries, ReadEntries().Count);
    }

    [Fact]
    public async Task Session_in_a_header_survives_a_reload_that_resizes_the_table()
    {
        const string stick = "backend.stick = \"learn hdr(X-Session) unless { path /any }\"";
        Configure($"\"a.test\" {{ {Pair}, {stick}, paths.\"/p\".log = off }}");
        var server = (await GetAsync("a.test/?h=x-session:abc")).Body[..1];

        Configure($"\"a.test\" {{ {Pair}, {stick}, paths.\"/p\".log = off, backend.stick-table.size = 100 }}");

        Assert.Equal(server, await FindServersAsync("/p", "X-Session: abc"));
        Assert.Equal("AB", await FindServersAsync("/any", "X-Session: abc"));
    }

    [Fact]
    public async Task Text_sticks_in_any_spelling_unless_the_value_is_missing()
    {
        Configure($"\"a.test\" {{ {Pair}, backend.stick = \"on %[url_param(room)]\" }}");

        var server = await FindServersAsync("/?room=a+b");

        Assert.Equal(1, server.Length);
        Assert.Equal(server, await FindServersAsync("/?x=1&%72oom=a%20b"));
        Assert.Equal("AB", await FindServersAsync("/?other=a"));
        Assert.Single(ReadEntries());
    }

    private IReadOnlyList<StickEntry> ReadEntries() => Plane.ReadStickEntries(null, StickCursor.Start, 100).Entries;

    private async Task<string> FindServersAsync(string target, params string[] headers)
    {
        var servers = new SortedSet<char>();
        for (var i = 0; i < 8; i++)
            servers.Add((await GetAsync($"a.test{target}", headers)).Body[0]);
        return string.Concat(servers);
    }
}
