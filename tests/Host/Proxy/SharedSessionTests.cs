using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Paths of a site that have the same servers share their sessions.</summary>
public sealed class SharedSessionTests : SiteProxyTest
{
    private const string Siblings = "respond = 404, paths { \"/auth\" { to = [@A, @B], KEY }, \"/api\" { to = [@B, @A], KEY } }";

    private readonly Dictionary<string, string> _jar = [];

    public static TheoryData<string, string> Layouts
    {
        get
        {
            var data = new TheoryData<string, string>();
            foreach (var key in new[] { "sticky = on", "session-cookie = SID" })
            {
                data.Add(Siblings, key);
                data.Add("to = [@A, @B], paths { \"/auth\" { KEY }, \"/api\" { KEY } }", key);
                data.Add("to = [@A, @B], KEY, paths.\"/api\".to = [@B, @A]", key);
                data.Add("to = [@A, @B], KEY, paths.\"/auth\".to = [@A, @B], paths.\"*/me\".timeout = 9s", key);
            }

            return data;
        }
    }

    [Theory]
    [MemberData(nameof(Layouts))]
    public async Task Session_of_one_path_holds_in_the_other(string layout, string key)
    {
        Serve(layout, key);

        for (var user = 0; user < 6; user++)
        {
            _jar.Clear();
            var server = await VisitAsync($"/auth?h=Set-Cookie:SID={user}");
            await GetAsync($"a.test/{(user % 3 == 0 ? "api/me" : "auth")}");

            Assert.Equal($"{server}{server}", await VisitAsync("/api/me") + await VisitAsync("/api/me"));
        }
    }

    [Theory]
    [InlineData("sticky = on")]
    [InlineData("session-cookie = SID")]
    public async Task Session_that_loses_its_server_moves_in_all_paths(string key)
    {
        Serve(Siblings, key);
        var first = await VisitAsync("/auth?h=Set-Cookie:SID=1");
        await VisitAsync("/api");

        var pool = PoolOf(Read(SiteOf(Siblings, key)).Backends.Single(backend => backend.Name == Backend("/api")));
        Plane.SetServers(pool with { Servers = pool.Servers.RemoveAll(server => server.Port == (first == "A" ? A : B).Endpoint.Port) });
        Plane.RunOnEveryLoop((_, _) => { });
        var second = await VisitAsync("/api");

        Assert.NotEqual(first, second);
        Assert.Equal(second, await VisitAsync("/auth"));
    }

    [Fact]
    public async Task Own_cookie_of_a_path_wins_and_each_path_gets_its_own()
    {
        Serve(Siblings, "sticky = on");
        var first = await VisitAsync("/auth");
        var ofFirst = _jar.ToArray();
        var second = first;
        for (var i = 0; i < 8 && second == first; i++)
        {
            _jar.Clear();
            second = await VisitAsync("/auth");
        }

        Assert.Equal((2, false), (ofFirst.Length, first == second));

        // Each path had bound the client by itself. A response sets its own path's cookie first.
        _jar[ofFirst[0].Key] = ofFirst[0].Value;
        Assert.Equal($"{first}{second}{first}", await VisitAsync("/auth") + await VisitAsync("/api") + await VisitAsync("/auth"));

        _jar.Remove(ofFirst[1].Key);
        Assert.Equal(first, await VisitAsync("/api"));
        Assert.Equal(ofFirst[1].Value, _jar[ofFirst[1].Key]);
        Assert.All(A.Requests.Concat(B.Requests), request => Assert.False(request.Headers.ContainsKey("Cookie")));
    }

    [Fact]
    public async Task Own_entry_of_a_path_wins_and_each_path_stores_its_own()
    {
        Serve(Siblings, "session-cookie = SID");
        var first = await VisitAsync("/auth?h=Set-Cookie:SID=1");
        await VisitAsync("/api");
        var entries = Plane.ReadStickEntries(null, StickCursor.Start, 100).Entries;
        Assert.Equal([Backend("/api"), Backend("/auth")], entries.Select(entry => entry.Backend).Order(StringComparer.Ordinal));

        var other = Read("\"a.test\".to = [@A, @B]").Backends.SelectMany(backend => backend.Servers)
            .Single(server => server.Name != entries[0].Server).Name;
        var ofApi = entries.Single(entry => entry.Backend == Backend("/api"));
        Plane.MergeStickEntries([ofApi with { Server = other, UsedUnixMs = ofApi.UsedUnixMs + 1 }]);

        Assert.NotEqual(first, await VisitAsync("/api"));
        Assert.Equal(first, await VisitAsync("/auth"));
    }

    [Fact]
    public async Task Sharing_survives_a_reload_that_replaces_only_the_other_table()
    {
        Serve(Siblings, "session-cookie = SID");

        Serve($"{Siblings}, paths.\"/auth\".backend.stick-table.size = 100", "session-cookie = SID");

        for (var user = 0; user < 4; user++)
        {
            _jar.Clear();
            var server = await VisitAsync($"/auth?h=Set-Cookie:SID={user}");
            Assert.Equal($"{server}{server}", await VisitAsync("/api") + await VisitAsync("/api"));
        }
    }

    [Theory]
    [InlineData("to = [@A]")]
    [InlineData("to = [@A], backup = [@B]")]
    [InlineData("to = [@A, @B], backend.cookie.name = own, session-cookie = OTHER")]
    public void Path_with_other_servers_or_names_stays_apart(string path)
    {
        var backends = Read($"\"a.test\" {{ to = [@A, @B], sticky = on, session-cookie = SID, paths.\"/p\" {{ {path} }} }}").Backends;

        Assert.All(backends, backend => Assert.True(backend.Http.Route is { SharedCookies: [], SharedTables: [] }));
    }

    [Theory]
    [InlineData("on", "or sticky = on")]
    [InlineData("\"wordpress_logged_in_*\"", "no wildcard")]
    [InlineData("jsessionid", "usual name is JSESSIONID")]
    public void Unlikely_cookie_name_gets_a_warning(string name, string advice) => Assert.Contains(
        advice, Assert.Single(TestConfig.Text(TextOf($"\"a.test\" {{ to = @A, session-cookie = {name} }}")).Warnings));

    private void Serve(string layout, string key) => Configure(SiteOf(layout, key), "ha.site-defaults.backend.balance = roundrobin");

    private static string SiteOf(string layout, string key) => $"\"a.test\" {{ {layout.Replace("KEY", key)} }}";

    private string Backend(string path) => Read(SiteOf(Siblings, "log = on")).Sites[0].Paths.Single(each => each.Prefix == path).Backend;

    /// <summary>Sends a request as a browser does, and returns the letter of its server.</summary>
    private async Task<string> VisitAsync(string target)
    {
        var cookies = string.Join("; ", _jar.Select(cookie => $"{cookie.Key}={cookie.Value}"));
        var reply = await GetAsync($"a.test{target}", cookies.Length == 0 ? "" : $"Cookie: {cookies}");
        foreach (var cookie in reply["Set-Cookie"].Split(',', StringSplitOptions.RemoveEmptyEntries))
            _jar[cookie.Split('=')[0]] = cookie.Split('=', ';')[1];
        return reply.Body[..1];
    }
}
