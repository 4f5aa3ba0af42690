using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Rules;

/// <summary>Another spelling of a path or host does not bypass a rule, and ordinary requests reach the server unchanged.</summary>
public sealed class UriMatchingTests : IDisposable
{
    private const string Forbidden = "HTTP/1.1 403";

    private readonly string _map = System.IO.Path.GetTempFileName();

    public void Dispose() => File.Delete(_map);

    [Theory]
    [InlineData(HttpMatch.Begin, "/admin", "//admin/")]
    [InlineData(HttpMatch.Begin, "/admin", "/%61dmin/")]
    [InlineData(HttpMatch.Begin, "/admin", "/x/../admin/")]
    [InlineData(HttpMatch.Begin, "/admin", "http://a/x/%2e%2e%2fadmin")]
    [InlineData(HttpMatch.Exact, "/admin/users", "/admin%2Fusers?a")]
    [InlineData(HttpMatch.End, ".php", "/index.ph%70")]
    [InlineData(HttpMatch.Contains, "/.git/", "/a/%2egit//config")]
    [InlineData(HttpMatch.Regex, "^/admin$", "/./admin")]
    [InlineData(HttpMatch.Exact, "/caf%c3%a9", "/caf%C3%A9")]
    [InlineData(HttpMatch.Begin, "/%7euser", "/~user")]
    public void Path_rule_matches_an_equivalent_encoding_unless_matching_is_raw(HttpMatch match, string value, string target)
    {
        Assert.True(IsDenied(Deny(Path(match, value)) with { NormalizesHost = false }, target));
        Assert.False(IsDenied(Deny(Path(match, value)) with { NormalizesPath = false }, target));
    }

    [Theory]
    [InlineData(HttpMatch.Contains, "..", "/a/../b", true)]
    [InlineData(HttpMatch.Regex, @"\.\./", "/a/../b", true)]
    [InlineData(HttpMatch.Contains, "//", "/a//b", true)]
    [InlineData(HttpMatch.Contains, "%2F", "/a%2Fb", true)]
    [InlineData(HttpMatch.Contains, "%2F", "/a/b", false)]
    [InlineData(HttpMatch.Begin, "//", "/a", false)]
    [InlineData(HttpMatch.Begin, "/admin", "/%2561dmin", false)]
    [InlineData(HttpMatch.Begin, "/admin", "/a?/../admin", false)]
    public void Rule_whose_pattern_contains_dot_segments_double_slashes_or_escapes_matches_the_raw_path(
        HttpMatch match, string value, string target, bool isDenied) =>
        Assert.Equal(isDenied, IsDenied(Deny(Path(match, value)), target));

    [Fact]
    public void Dot_segments_cannot_bypass_a_path_prefix_rule() =>
        Assert.True(IsDenied(Deny(new HttpCondition.Not(Path(HttpMatch.Begin, "/public/"))), "/public/../admin"));

    [Fact]
    public void Url_rule_matches_the_normalized_path_and_query() =>
        Assert.True(IsDenied(Deny(Path(HttpMatch.Exact, "/a?debug=1") with { Subject = HttpSubject.Url }), "//a?%64ebug=1"));

    [Theory]
    [InlineData(HttpMatch.Exact, "admin.example", "ADMIN.example", true)]
    [InlineData(HttpMatch.Exact, "admin.example", "admin.example:80", true)]
    [InlineData(HttpMatch.Exact, "admin.example", "admin.example.", true)]
    [InlineData(HttpMatch.Exact, "Admin.Example.", "admin.example", true)]
    [InlineData(HttpMatch.End, ".example", "a.EXAMPLE.:1", true)]
    [InlineData(HttpMatch.Regex, "^admin[.]example$", "Admin.example.:1", true)]
    [InlineData(HttpMatch.Exact, "a.example:8080", "A.example.:08080", true)]
    [InlineData(HttpMatch.Exact, "a.example:8080", "a.example:8081", false)]
    [InlineData(HttpMatch.Begin, "www.", "www2.example", false)]
    public void Host_rule_ignores_case_port_and_trailing_dot(HttpMatch match, string value, string host, bool isDenied)
    {
        var settings = Deny(new HttpCondition.Text(HttpSubject.Header, "Host", match, [value], false));
        Assert.Equal(isDenied, IsDenied(settings, "/", host));
        Assert.Equal(isDenied, IsDenied(settings, $"http://{host}/"));
        Assert.False(IsDenied(settings with { NormalizesHost = false }, "/", host));
    }

    [Fact]
    public void Http2_request_is_normalized()
    {
        var host = new HttpCondition.Text(HttpSubject.Header, "Host", HttpMatch.Exact, ["a"], false);
        using var plane = new HttpProxyFixture(Deny(new HttpCondition.All([host, Path(HttpMatch.Begin, "/admin")])));
        var client = new Http2TestPeer(plane.Connect());
        client.SendRequest(1, isEnd: true, ":method=GET", ":scheme=http", ":authority=A.:80", ":path=/x/..//%61dmin");
        Assert.Contains(" 403 ", plane.NextLogLine());
    }

    [Theory]
    [InlineData("/a//b/%7Ec%2fd%20e?f=%2e%2e/../g", "/a//b/%7Ec%2fd%20e?f=%2e%2e/../g")]
    [InlineData("/admin/../public?%61", "/public?%61")]
    [InlineData("/admin/..%2Fpublic", "/public")]
    public void Server_receives_the_target_unchanged_except_for_dot_segments(string target, string received) =>
        AssertForwards(Deny(Path(HttpMatch.Begin, "/admin")), target, received);

    [Fact]
    public void Path_is_forwarded_unchanged_when_no_rule_inspects_it() => AssertForwards(new HttpSettings(), "/a/../b", "/a/../b");

    [Theory]
    [InlineData("/api/group%2Fproject", "/v2/group%2Fproject")]
    [InlineData("//%61pi/users", "/v2/users")]
    [InlineData("/api/../secret", "/secret")]
    public void Replace_path_matches_equivalent_encodings_and_keeps_escapes(string target, string received) =>
        AssertForwards(new HttpSettings { Rules = [new(null, new ReplacePathAction("^/api/(.*)", @"/v2/\1"))] }, target, received);

    [Fact]
    public void Backend_rule_matches_the_normalized_form_of_a_rewritten_path()
    {
        using var plane = new HttpProxyFixture(
            new HttpSettings { Rules = [new(null, new SetPathAction("/app%[path]"))] },
            new HttpPoolSettings { Rules = Deny(Path(HttpMatch.Begin, "/app/admin")).Rules });
        var client = plane.Connect();
        client.SendText(Request("//%61dmin"));
        client.Expect(Forbidden);
    }

    [Theory]
    [InlineData("%[path,map_beg(MAP,none)]", "//%61dmin/x", "a", "guarded")]
    [InlineData("%[hdr(host),map(MAP,none)]", "/", "A.example.:81", "name")]
    [InlineData("%[host,map(MAP,none)]", "/", "A.example:8080", "port")]
    [InlineData("%[var(base),map_beg(MAP,none)]", "//admin", "B.example:81", "both")]
    [InlineData("%[host,map(MAP,none)]", "/", "c.example", "none")]
    [InlineData("%[var(base)]", "//a%2Fb", "B.example:81", "B.example:81//a%2Fb")]
    [InlineData("%[host]%[uri]", "//a%2Fb?%61", "B.example:81", "B.example:81//a%2Fb?%61")]
    public void Map_lookup_uses_the_normalized_value_and_other_placeholders_use_the_raw_value(
        string text, string target, string host, string expected)
    {
        using var plane = new HttpProxyFixture(WithMap(new RedirectAction(302, text.Replace("MAP", _map))));
        var client = plane.Connect();
        client.SendText(Request(target, host));
        client.Expect($"HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: {expected}\r\n");
    }

    [Fact]
    public void Condition_on_a_variable_matches_the_normalized_form()
    {
        var guarded = new HttpCondition.Text(HttpSubject.Variable, "base", HttpMatch.Begin, ["b.example/admin"], false);
        Assert.True(IsDenied(WithMap(new DenyAction(403), guarded), "/%61dmin", "B.example.:80"));
    }

    [Fact]
    public void Rate_limit_counts_equivalent_encodings_together()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { Rules = [new(null, new ReturnAction(204, "", ""))] });
        var limit = new LimitSettings(
            "login", new(StickKey.Header, "Host"), LimitCount.Requests, 2, TimeSpan.FromHours(1), new LimitAction.Deny(429));
        plane.Plane.OpenFrontend(plane.Frontend with { Limits = [limit with { When = Path(HttpMatch.Exact, "/login") }] });
        foreach (var (target, host, status) in new[] { ("/login", "a", 204), ("//login", "A.", 204), ("/%6cogin", "a:80", 429) })
        {
            var client = plane.Connect();
            client.SendText(Request(target, host));
            client.Expect($"HTTP/1.1 {status}");
        }
    }

    [Fact]
    public void Normalized_matching_allocates_nothing_on_the_event_loop()
    {
        var settings = WithMap(new SetHeaderAction("X-Site", $"%[host,map({_map})]%[path,map_beg({_map})]"));
        var host = new HttpCondition.Text(HttpSubject.Header, "Host", HttpMatch.End, [".example"], false);
        var when = new HttpCondition.All([host, Path(HttpMatch.Regex, "^/admin")]);
        using var plane = new HttpProxyFixture(settings with { Rules = settings.Rules.Add(new(when, new ReturnAction(204, "", ""))) });
        plane.Plane.OpenFrontend(plane.Frontend with { Log = false });
        var client = plane.Connect();

        long AllocatedAfter(int requests)
        {
            for (var i = 0; i < requests; i++)
            {
                client.SendText(Request("/x/..//%61dmin?%61", "A.Example.:80"));
                client.Expect("HTTP/1.1 204 No Content\r\n\r\n");
            }

            var allocated = 0L;
            plane.Plane.RunOnEveryLoop((_, _) => allocated = GC.GetAllocatedBytesForCurrentThread());
            return allocated;
        }

        // A garbage collection caused by another test counts as an allocation, so one clean round is enough.
        Assert.Contains(Enumerable.Range(0, 5), _ => AllocatedAfter(20) == AllocatedAfter(50));
    }

    private HttpSettings WithMap(HttpAction action, HttpCondition? when = null)
    {
        File.WriteAllText(_map, "/ open\n/admin guarded\na.example name\na.example:8080 port\nb.example/admin both\n");
        var setBase = new SetVariableAction("base", "%[host]%[path]");
        return new() { RulesSeeChanges = true, Rules = [new(null, setBase), new(when, action)] };
    }

    private static bool IsDenied(HttpSettings settings, string target, string host = "a")
    {
        using var plane = new HttpProxyFixture(settings with { Rules = settings.Rules.Add(new(null, new ReturnAction(200, "", ""))) });
        var client = plane.Connect();
        client.SendText(Request(target, host));
        var status = System.Text.Encoding.ASCII.GetString(client.ReceiveExactly(Forbidden.Length));
        Assert.Contains(status, new[] { Forbidden, "HTTP/1.1 200" });
        return status == Forbidden;
    }

    private static void AssertForwards(HttpSettings settings, string target, string received)
    {
        using var plane = new HttpProxyFixture(settings);
        plane.Connect().SendText(Request(target, "A.:80"));
        plane.Accept().Expect(Request(received, "A.:80"));
    }

    private static string Request(string target, string host = "a") => $"GET {target} HTTP/1.1\r\nHost: {host}\r\n\r\n";

    private static HttpSettings Deny(HttpCondition when) => new() { Rules = [new(when, new DenyAction(403))] };

    private static HttpCondition.Text Path(HttpMatch match, string value) => new(HttpSubject.Path, "", match, [value], false);
}
