using HaActors.Host.Tests.Proxy.GeoIp;
using HaActors.Net.GeoIp;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class RequestValueTests : ConfiguredProxyTest
{
    [Fact]
    public async Task Every_value_works_in_conditions_templates_keys_and_logs()
    {
        var map = Files.Write("sites.map", "");
        foreach (var kind in GeoIpSettings.Kinds)
            Plane.GeoIp.Set(kind, MmdbCompiler.Compile(TestDatabase.Create(), kind).Table);
        foreach (var values in RequestValues.All.Select(value => value.Example.Replace("/etc/haactors/sites.map", map)).Chunk(10))
        {
            var conditions = values.Select(value => value[2..^1] switch
            {
                "ssl_fc" => "ssl_fc",
                "src" or "dst" => $"{value[2..^1]} 10.0.0.1",
                var call => $"{call} 1",
            });
            var rules = conditions.Zip(values, (condition, value) => $"\"set-header X-A {value} unless {{ {condition} }}\"");
            var keys = values.Where(value => value != "%[srv_name]").Select(value => $"track t 1m {value}");
            Configure(
                $"response-rules = [{string.Join(',', rules)}], log-format = \"%ST {string.Join(' ', values)}\"",
                $"ha.clients {{ country-file = \"/c.mmdb\", asn-file = \"/a.mmdb\" }}\nha.backends.app.{Rules([.. keys])}");

            Assert.Equal(200, await StatusAsync("/"));
            Assert.Equal(values.Length + 1, (await NextLogLineAsync()).Split(' ').Length);
        }
    }

    [Theory]
    [InlineData(false, "h/a 7")]
    [InlineData(true, "h/v2/a 7")]
    public async Task Response_rules_read_the_request(bool seesChanges, string expected)
    {
        var others = string.Concat(Enumerable.Range(0, 9).Select(i => $"\"deny if {{ host other{i} }}\", "));
        Configure(Rules("set-path /v2%[path]") + $$"""
            rules-see-changes = {{(seesChanges ? "on" : "off")}}
            response-rules = [{{others}} "set-header X-A '%[host]%[path] %[url_param(q)]' if { host h } { method GET } { path-end /a }"]
            """);

        Assert.Equal([expected], (await GetAsync("/a?q=7", "Host: h")).Headers.GetValues("X-A"));
        Assert.False((await GetAsync("/b", "Host: h")).Headers.Contains("X-A"));
        Assert.Equal(403, await StatusAsync("/a", "Host: other8"));
    }

    [Theory]
    [InlineData("/public/a", 200)]
    [InlineData("//public/a", 403)]
    public async Task Exception_of_a_response_rule_must_match_the_path_as_it_was_sent(string path, int status)
    {
        Configure("response-rules = [\"deny unless { path-beg /public/ }\"]");

        Assert.StartsWith($"HTTP/1.1 {status}", await SendRawAsync($"GET {path} HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"));
    }

    [Theory]
    [InlineData("dst 127.0.0.0/8", 403)]
    [InlineData("dst 10.0.0.0/8", 200)]
    [InlineData("src_port gt 1023", 403)]
    [InlineData("src-port 1-1023", 200)]
    [InlineData("fe_name www", 403)]
    [InlineData("fe-name-beg x", 200)]
    [InlineData("uri-beg /a?", 403)]
    public async Task Value_without_its_own_condition_is_compared_by_its_type(string condition, int status)
    {
        Configure(Rules($"deny if {{ {condition} }}"));

        Assert.Equal(status, await StatusAsync("/a?b"));
    }

    [Fact]
    public async Task Log_has_variables_and_rewritten_paths_but_the_headers_of_the_client()
    {
        Configure(Rules("set-var a %[hdr(X-A)]", "set-header X-A changed", "set-path /v2%[path]") + """
            rules-see-changes = on
            response-rules = ["set-var b %[hdr(Server)]"]
            log-format = "%[var(a)] %[var(b),lower] %[var(c)] %[hdr(X-A)] %[hdr(X-A),upper] %[path,regsub([0-9],x)] %{+M}user"
            """);

        await GetAsync("/p", "X-A: x y");

        Assert.Equal("x#20y kestrel - x#20y X#20Y /vx/p -", await NextLogLineAsync());
    }

    [Theory]
    [InlineData("tcp", "- -")]
    [InlineData("http", "/a app")]
    public async Task Log_has_the_values_of_a_connection_that_has_ended(string mode, string ofRequest)
    {
        var endpoint = TestPorts.NextEndpoint();
        Configure("", $$"""
            ha.frontends.other { bind = "{{endpoint}}", mode = {{mode}}, backend = app }
            ha.frontends.other.log-format = "%[dst]:%[dst_port] %[path] %[be_name]"
            """);

        using (var client = new HttpClient())
            await client.GetStringAsync(new Uri($"http://{endpoint}/a"), TestContext.Current.CancellationToken);

        Assert.Equal($"{endpoint} {ofRequest}", await NextLogLineAsync());
    }

    [Fact]
    public async Task Conditions_and_templates_read_the_same_random_variable()
    {
        var rules = Rules("set-var id %[path]%[uuid]", "set-header X-Id %[var(id)]", "set-header X-B 1 if { percent(var(id)) 50 }");
        Configure($"rules-see-changes = on, {rules}", $"ha.backends.app.{Rules("set-header X-C 1 if { percent(hdr(X-Id)) 50 }")}");

        for (var i = 0; i < 30; i++)
            await GetAsync("/");

        Assert.All(App.Requests, request => Assert.Equal(request.Headers.ContainsKey("X-B"), request.Headers.ContainsKey("X-C")));
    }

    [Theory]
    [InlineData("del-header X-Remote-User", "")]
    [InlineData("set-header X-Remote-User %[hdr(X_Remote_User)]", "X-Remote-User: forged")]
    [InlineData("del-header X_Remote_User", "X-Remote-User: sent")]
    [InlineData("del-header X-Other", "X-Remote-User: sent|X_Remote_User: forged")]
    public async Task Replacing_a_header_also_removes_its_spellings_with_underscores(string rule, string received)
    {
        Configure(Rules(rule));

        await GetAsync("/", "X-Remote-User: sent", "X_Remote_User: forged");

        var headers = App.Requests.Single().Headers.Where(header => header.Key.Contains("Remote"));
        Assert.Equal(received, string.Join('|', headers.Select(header => $"{header.Key}: {header.Value}").Order(StringComparer.Ordinal)));
    }
}
