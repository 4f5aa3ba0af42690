using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Proxy.Scripts;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Scripts;

public sealed class ScriptFunctionTests : ScriptTest
{
    // The digests are those of RFC 1321, FIPS 180 and Wikipedia's example of HMAC.
    private static readonly (string Expression, string Value)[] Values =
    [
        ("ha.method() .. ha.host() .. ha.client()", "GETa.test127.0.0.1"),
        ("ha.path() .. ' ' .. ha.sent_path()", "/a/b%20c /%61/b%20c"),
        ("ha.query()", "x=1+%2B&y&x=2"),
        ("ha.param('x') .. '|' .. ha.param('y') .. '|' .. tostring(ha.param('z'))", "1 +||nil"),
        ("ha.header('X-TWO') .. '|' .. ha.request_header('x-two') .. tostring(ha.header('none'))", "a, b|a, bnil"),
        ("ha.headers('x-two')[2] .. #ha.headers('none') .. ha.headers()['x-real-ip']", "b0127.0.0.1"),
        ("ha.cookie('b') .. tostring(ha.cookie('c')) .. tostring(ha.user()) .. tostring(ha.server_name())", "2nilnilnil"),
        ("ha.get('hdr(X-Two)') .. ha.get('fe_name') .. ha.get('uri') .. #ha.get('uuid')", "bsites-http/a/b%20c?x=1+%2B&y&x=236"),
        ("ha.map('m', 'acme') .. tostring(ha.map('m', 'x')) .. tostring(ha.map('m', nil))", "goldnilnil"),
        ("ha.to_json({ ha.listed('l'), ha.listed('l', '2001:db8::1'), ha.listed('l', '10.0.0.1'), ha.listed('l', nil) })",
            "[true,true,false,false]"),
        ("ha.count('c', 'k', 5) .. ha.count('c', 'k', 5) .. ha.count('c', 'other', 0)", "550"),
        ("ha.hash('md5', 'abc')", "900150983cd24fb0d6963f7d28e17f72"),
        ("ha.hash('sha1', 'abc', 'base64') .. ha.hash('crc32', '123456789')", "qZk+NkcGgWq6PiVxeFDCbJzQ2J0=cbf43926"),
        ("ha.hmac('k', 'sha256', 'The quick brown fox jumps over the lazy dog')",
            "f7bc83f430538424b13298e6aa6fb143ef4d59a14946175997479dbc2d1a3cd8"),
        ("ha.to_json({ ha.equal('a', 'a'), ha.equal('a', 'b'), ha.equal(nil, nil) })", "[true,false,false]"),
        ("ha.encode('base64url', '\\xfb\\xff') .. ha.encode('url', 'a /') .. ha.encode('form', 'a /') .. ha.encode('hex', 'z')",
            "-_8a%20%2Fa+%2F7a"),
        ("ha.decode('base64', 'YQ==') .. ha.decode('base64url', 'Yg') .. ha.decode('url', '%63+%') .. ha.decode('hex', '4A')", "abc+%J"),
        ("tostring(ha.decode('base64', '*')) .. tostring(ha.decode('hex', 'abc')) .. tostring(ha.from_json('{} x'))", "nilnilnil"),
        ("""ha.to_json(ha.from_json('{"b": [1, 0.1, true], "a": "\\u0041\\n\\"", "c": null}'))""",
            """{"a":"A\u000a\"","b":[1,0.1,true]}"""),
        ("ha.date('%F %T', 86400) .. tostring(ha.now() > 1700000000)", "1970-01-02 00:00:00true"),
        ("math.random(7, 7) .. math.type(math.random()) .. tostring(math.random(0) == math.random(0))", "7floatfalse"),
    ];

    [Fact]
    public async Task Functions_read_and_compute()
    {
        var cases = Values.Select((each, i) => $"if ha.header('Case') == '{i}' then ha.respond(200, {each.Expression}) end\n");
        Start(OnRequest(string.Concat(cases)));

        foreach (var (i, (_, value)) in Values.Index())
        {
            var reply = await GetAsync("A.test:80/%61/b%20c?x=1+%2B&y&x=2", $"Case: {i}", "X-Two: a", "X-Two: b", "Cookie: a=1; b=2");
            Assert.Equal(value, Counters.Failure?.Message ?? reply.Body);
        }
    }

    [Fact]
    public async Task Changes_reach_the_server_and_the_client()
    {
        Start(OnRequest("""
            ha.set_header("X-Set", 1) ha.add_header("X-Add", "b") ha.del_header("X-Gone") ha.set_header("X-Nil", nil)
            ha.set_path("/v2" .. ha.path()) ha.set_query("a=1") ha.set_var("seen", ha.header("X-Set"))
            ha.add_response_header("X-Early", "yes")
            """) + "function on_response() ha.set_header('X-Late', ha.var('seen') .. ha.status() .. ha.path() .. ha.sent_path()) end");

        var reply = await GetAsync("a.test/x?old", "X-Set: old", "X_Set: forged", "X-Add: a", "X-Gone: 1", "X-Nil: 1");

        Assert.Equal(("A /v2/x?a=1", "yes", "old200/v2/x/x"), (reply.Body, reply["X-Early"], reply["X-Late"]));
        var headers = A.Requests.Single().Headers.Where(header => header.Key[0] == 'X' && header.Key.Length < 7);
        Assert.Equal(["X-Add=a,b", "X-Set=1"], headers.Select(header => $"{header.Key}={header.Value.Replace(" ", "")}").Order());
    }

    [Theory]
    [InlineData("ha.deny() error('ended')", "403")]
    [InlineData("pcall(ha.deny, 429) ha.respond(200, 'too late')", "429")]
    [InlineData("ha.redirect('/new', 308)", "308 /new")]
    [InlineData("ha.deny(302, '/login')", "302 /login")]
    [InlineData("ha.respond(200, 'hello')", "hello")]
    [InlineData("return ha.respond(204)", "204")]
    [InlineData("ha.respond(401, '{}', 'application/json')", "401")]
    public async Task Script_ends_a_request_or_replaces_a_response(string code, string expected)
    {
        foreach (var handler in new[] { "on_request", "on_response" })
        {
            Start($"function {handler}() ha.add_response_header('X-Why', 'script') {code} end");

            var reply = await GetAsync("a.test/");

            Assert.Equal((expected, "script"), (reply.Summary, reply["X-Why"]));
        }

        Assert.Single(A.Requests);
    }

    [Theory]
    [InlineData("ha.set_header('X-A', ha.param('text'))", "s.lua:2: the value of a header must not contain control characters")]
    [InlineData("ha.redirect(ha.param('text'))", "s.lua:2: the value of a header")]
    [InlineData("ha.set_path('/' .. ha.param('text'))", "s.lua:2: a path or query must be ASCII")]
    [InlineData("ha.set_header('Content-Length', 5)", "s.lua:2: the proxy manages")]
    [InlineData("ha.del_header('Host')", "s.lua:2: a request must have exactly one")]
    [InlineData("ha.use_backend('other')", "s.lua:2: ha.use_backend is available only")]
    [InlineData("return ha.map('other', 'x')", "s.lua:2: \"other\" is not in ha.scripts.s.maps")]
    [InlineData("ha.get('colour')", "s.lua:2: colour")]
    [InlineData("ha.deny(418)", "s.lua:2: the proxy has no error page for status 418")]
    [InlineData("local _ = ha.header('none'):lower()", "s.lua:2: attempt to index a nil value")]
    [InlineData("local _ = ('x'):match('[')", "s.lua:2: malformed pattern")]
    [InlineData("return false", "s.lua: a handler must not return a value")]
    public async Task Mistake_gives_500_and_names_its_line(string code, string error)
    {
        Start(OnRequest(code));

        Assert.Equal(500, await StatusAsync("a.test/?text=a%0D%0AX-Forged:%201"));

        Assert.StartsWith(error, Counters.Failure!.Message);
        Assert.Equal((1, 1), (Counters.Calls, Counters.Errors));
        Assert.Empty(A.Requests);
    }

    [Fact]
    public async Task Script_selects_a_declared_backend_for_a_request_and_for_a_connection()
    {
        var tcp = TestPorts.NextEndpoint();
        var source = OnRequest("ha.use_backend(ha.param('to'))")
            + "function on_connection() if ha.count('c', ha.client()) > 1 then ha.deny() end ha.use_backend('b') end";
        Configure("\"a.test\".to = @A", Declare(source, "backends = [b]") + $$"""
            ha.frontends.sites-http.rules = ["script s unless { host a.test }"]
            ha.frontends.raw { bind = "{{tcp}}", backend = a, connection-rules = ["script s"] }
            ha.backends { a.servers = [@A], b.servers = [@B] }
            """);

        Assert.Equal("B /?to=b", (await GetAsync("other.test/?to=b")).Summary);
        Assert.Equal("500", (await GetAsync("other.test/?to=a")).Summary);
        Assert.EndsWith("B /raw", await SendToAsync(tcp));
        Assert.Equal("", await SendToAsync(tcp));
    }

    [Fact]
    public async Task Route_trace_shows_the_decisions_and_leaves_no_trace_itself()
    {
        Start("local calls = 0\n" + OnRequest("""
            calls = calls + 1
            ha.log("seen") ha.set_header("X-Calls", calls .. " " .. ha.count("c", "all"))
            if ha.path() == "/admin" then ha.deny(404) end
            """));

        Assert.Equal(["s: log seen", "s: set_header X-Calls 1 1"], Trace("/"));
        Assert.Equal(["a server may read the path as /admin", "s: log seen", "s: set_header X-Calls 1 1", "s: deny 404"], Trace("/ADMIN"));

        await GetAsync("a.test/");
        Assert.Equal("1 1", A.Requests.Single().Headers["X-Calls"]);
        Assert.Equal((1, 1), (Counters.Calls, Counters.Lines.Length));

        IEnumerable<string> Trace(string path) =>
            from step in Plane.TraceRoute(
                new("sites-http", IPAddress.Loopback, Endpoint, "", $"GET {path} HTTP/1.1\r\nHost: a.test\r\n\r\n"))
            where step.Step is "script" or "spelling"
            select step.Text;
    }

    /// <summary>HA_SCRIPT_FUZZ sets the number of calls.</summary>
    [Fact]
    public async Task Generated_calls_of_all_functions_cause_no_internal_error_and_forge_no_header()
    {
        var functions = string.Join(", ", ScriptCompiler.Functions.Select(name => $"ha.{name}"));
        Start($$"""
            local functions = { {{functions}}, string.find, string.gsub, string.match, string.gmatch }
            local words = {
              "m", "l", "k", "c", "sha256", "crc32", "hex", "base64", "base64url", "url", "form", "raw", "Host", "X-A", "cookie",
              "", "\0", "\r\nX-Forged: 1", "\xff\xfe", "%", "%zz", "=", "{\"a\":[1e999,\"\\ud800\"]}", "[[[[", "hdr(", "hdr(a)",
              "/", "/a/../b", "var(a)", "src",
              "::1", "1.2.3.4:5", "(", "[^", ("a"):rep(201), ("%41"):rep(6000), ("\n"):rep(70000), ("["):rep(40), 0, -1, 200, 204, 302, 403,
              1e300, 0 / 0, math.maxinteger, math.mininteger, true, false, {}, { {} }, type,
            }
            local function call(seed)
              local function draw(list, extra)
                seed = seed * 6364136223846793005 + 1442695040888963407
                return list[(seed >> 33) % (#list + extra) + 1]
              end
              local function word() return draw({ 1, 2 }, 0) == 1 and draw(table.move(words, 1, 17, 1, {}), 0) or draw(words, 8) end
              local chosen = draw(functions, 0)
              chosen(word(), word(), word(), word())
            end
            function on_request() if ha.header("Stage") == "0" then call(tonumber(ha.header("Seed"))) end end
            function on_response() if ha.request_header("Stage") == "1" then call(tonumber(ha.request_header("Seed"))) end end
            """);
        HashSet<int> statuses = [];

        foreach (var seed in TestSeeds.List("HA_SCRIPT_FUZZ", 600))
        {
            var reply = await GetAsync("a.test/a?X-A=1", $"Seed: {seed}", $"Stage: {seed % 2}", "Cookie: m=1");
            statuses.Add(reply.Status);
            Assert.Equal("", reply["X-Forged"]);
            Assert.DoesNotContain("internal error", Counters.Failure?.Message ?? "");
        }

        Assert.Superset(new HashSet<int> { 200, 500 }, statuses);
        Assert.DoesNotContain(A.Requests, request => request.Headers.ContainsKey("X-Forged"));
    }

    private static async Task<string> SendToAsync(IPEndPoint endpoint)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(endpoint);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes("GET /raw HTTP/1.0\r\n\r\n"));
            return await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout);
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            return "";
        }
    }
}
