using System.Net;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class DiagnosisTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Failed_request_is_recorded_with_its_cause_and_request_ID_but_without_the_query_string(bool usesHttp2)
    {
        UsesHttp2 = usesHttp2;
        Configure(
            "log-format = json, " + Rules("use-backend dead if { path-beg /dead }"),
            $"ha.backends.dead {{ retries = 0, servers.d1.address = \"{TestPorts.NextEndpoint()}\" }}");
        Assert.Equal(200, await StatusAsync("/"));
        await NextLogLineAsync();

        Assert.Equal(503, await StatusAsync("/dead?token=secret"));

        var line = await NextLogLineAsync();
        var failure = Assert.Single(Plane.TakeFailures());
        Assert.Equal(new FailureKind("www", "dead", "d1", 503, SessionOutcome.ConnectFailed, false), failure.Kind);
        Assert.Equal((1, "GET /dead"), (failure.Count, failure.Request));
        Assert.Contains($"{Guid.Parse(failure.RequestId)}", line);
        Assert.Empty(Plane.TakeFailures());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Requests_are_counted_by_host_and_path_without_the_query_string(bool usesHttp2)
    {
        UsesHttp2 = usesHttp2;
        Configure(
            Rules("use-backend dead if { path-beg /dead }", "deny if { path /admin }"),
            $"ha.backends.dead {{ retries = 0, servers.d1.address = \"{TestPorts.NextEndpoint()}\" }}");
        foreach (var target in new[] { "/?a=1", "/?a=2", "/admin", "/dead;session=secret?token=secret" })
        {
            await StatusAsync(target, "Host: Shop.Test:8080");
            await NextLogLineAsync();
        }

        Plane.TakeTopSample();
        // Waits until the loop has run what the first call posted.
        Plane.ResetPeaks();
        var sample = Plane.TakeTopSample();

        Assert.Equal(["shop.test / 2 0 0", "shop.test /admin 1 0 1", "shop.test /dead 1 1 0"], sample.Paths.Select(Format).Order());
        Assert.Equal([" 127.0.0.1 4 1 1", "shop.test 127.0.0.1 4 1 1"], sample.Clients.Select(Format).Order());

        static string Format(TopEntry entry) =>
            $"{entry.Host} {entry.Subject} {entry.Counts.Requests} {entry.Counts.Errors} {entry.Counts.Rejected}";
    }

    [Theory]
    [InlineData("/", 200, "backend app")]
    [InlineData("/x/../admin", 403, "status 403")]
    [InlineData("/old", 301, "status 301")]
    public async Task Route_trace_predicts_the_result_of_a_real_request(string target, int status, string result)
    {
        Configure(Rules("deny if { path-beg /admin }", "redirect location /new code 301 if { path /old }"));

        Assert.Contains(result, Trace(target)[^1]);
        Assert.Equal(status, await StatusAsync(target));
    }

    [Fact]
    public async Task Route_trace_does_not_update_rate_counters_or_show_secrets()
    {
        Configure(Rules(
            "track-src seen 1h", "deny if { src-rate(seen,1h) gt 2 }", "set-header X-Token swordfish", "set-header X-Id %[unique-id]"));

        var steps = Enumerable.Range(0, 5).SelectMany(_ => Trace("/")).ToList();

        Assert.Contains(steps, step => step.StartsWith("set-header X-Token", StringComparison.Ordinal));
        Assert.DoesNotContain(steps, step => step.Contains("swordfish") || step.Contains("deny"));
        Assert.Equal(200, await StatusAsync("/"));
    }

    [Theory]
    [InlineData("limits.few { over = \"src http-req-rate 2/1h\", then = deny }")]
    [InlineData("rules = [\"track-src seen 1h\", \"deny 429 if { src-rate(seen,1h) gt 2 }\"]")]
    public async Task Route_trace_predicts_which_request_is_the_first_over_a_rate(string settings)
    {
        Configure(settings);

        foreach (var status in new[] { 200, 200, 429 })
        {
            Assert.Contains(status == 200 ? "backend app" : "status 429", Trace("/")[^1]);
            Assert.Equal(status, await StatusAsync("/"));
        }
    }

    [Fact]
    public void Route_trace_reports_a_ban()
    {
        Configure(Rules());
        Plane.Guard.ApplyLists(new([], [IPNetwork.Parse("127.0.0.1/32")]));

        Assert.Contains("is banned", Trace("/")[^1]);
    }

    private string[] Trace(string target) =>
    [
        .. Plane.TraceRoute(new RouteQuery("www", IPAddress.Loopback, Endpoint, "", $"GET {target} HTTP/1.1\r\nHost: a\r\n\r\n"))
            .Select(step => step.Text),
    ];
}
