using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;
using HaActors.Proxy.Rules;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>Which requests a monitor sends after a redirect or a change, and what it makes of their results.</summary>
public sealed class MonitorRequestTests : IProbeFactory
{
    private const int Hangs = 0;

    private const string Paths = """
        aliases = ["www.shop.test"]
        paths."/api".to = "10.0.0.22:80"
        paths."/app" { to = "10.0.0.21:80", strip-prefix = on }
        paths."/admin".forward-auth = "http://10.0.0.5:9091/verify"
        paths."*.cgi".to = "10.0.0.23:80"
        paths."/old".redirect = "https://example.com"
        """;

    private readonly ManualClock _clock = new();
    private readonly RequestMonitor _monitor;
    private readonly List<string> _requests = [];
    private readonly NodeProblems _problems;
    private bool _setsCookie;
    private NodeConfiguration _settings = null!;
    private Func<string, (int Status, string? Location)> _respond = _ => (200, null);

    public MonitorRequestTests()
    {
        _monitor = new RequestMonitor(this, _clock);
        _problems = new NodeProblems(_clock);
    }

    private SiteMonitor Shop => _monitor.Monitors.Find("shop.test")!;

    [Theory]
    [InlineData("/login?next=/", 500, "shop.test/login?next=/", "failed: status 500 after a redirect to /login")]
    [InlineData("login", 403, "shop.test/login", "passed: status 403 after a redirect to /login")]
    [InlineData("http://www.shop.test/", 200, "www.shop.test/", "passed: status 200 after a redirect to www.shop.test/")]
    [InlineData("/app/x", 200, "shop.test/x", "passed: status 200 after a redirect to /app/x")]
    [InlineData("http://10.0.0.21:80/x", 200, "shop.test/x", "passed: status 200 after a redirect to /x")]
    [InlineData("/a b\r\nX: 1", 200, "shop.test/a%20b%0D%0AX:%201", "passed: status 200 after a redirect to /a%20b%0D%0AX:%201")]
    [InlineData("https://shop.test/", 500, null, "passed: status 302 to https://shop.test/, which is a loop")]
    [InlineData("//sso.test/?state=1", 500, null, "passed: status 302 to http://sso.test/, not followed")]
    [InlineData("http://shop.test:81/", 500, null, "passed: status 302 to http://shop.test:81/, not followed")]
    [InlineData("/api/x", 500, null, "passed: status 302 to http://shop.test/api/x, not followed")]
    [InlineData("/x.cgi", 500, null, "passed: status 302 to http://shop.test/x.cgi, not followed")]
    [InlineData("/old", 500, null, "passed: status 302 to http://shop.test/old, not followed")]
    [InlineData("/x/../admin", 500, null, "passed: status 302 to http://shop.test/admin, not followed")]
    [InlineData("/x%2F..%2Fadmin", 500, null, "passed: status 302 to http://shop.test/x%2F..%2Fadmin, not followed")]
    [InlineData("mailto:a@shop.test", 500, null, "passed: status 302 to another kind of URL, not followed")]
    public void Redirect_is_followed_only_to_the_same_servers_and_login(string location, int status, string? second, string result)
    {
        _respond = _ => _requests.Count == 1 ? (302, location) : (status, null);

        Run(5, Paths);

        Assert.Equal((second, result), (_requests.ElementAtOrDefault(1), Shop.DescribeResult()));
    }

    [Theory]
    [InlineData(200, false, "", true)]
    [InlineData(200, true, "", false)]
    [InlineData(302, false, "", false)]
    [InlineData(200, false, "monitor-expect-status = \"200-399\"", false)]
    public void Loop_warns_after_a_page_unless_it_sets_a_cookie(int before, bool setsCookie, string keys, bool warns)
    {
        _respond = _ => (before, "/");
        Run(5, keys);
        _respond = url => (302, url == "shop.test/" ? "/a" : "/");
        _setsCookie = setsCookie;

        Run(15, keys);

        Assert.Equal(warns ? [ProblemKind.RedirectLoop] : [], _problems.Current.Select(problem => problem.Kind));
        Assert.False(Shop.IsDown);
        _respond = _ => (200, null);
        Run(12, keys);
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Restart_does_not_end_the_warning_about_a_loop()
    {
        var warning = new Incident(IncidentKind.Warning, "redirect-loop shop", "h1", 1, "") { IsOpen = true };
        _monitor.Resume([warning.WithSpans([new("shop.test", 1, 0)])]);
        _respond = _ => (302, "/");

        Run(15, "");

        Assert.Equal(ProblemKind.RedirectLoop, Assert.Single(_problems.Current).Kind);
    }

    [Fact]
    public void Written_status_turns_following_off()
    {
        _respond = url => url == "shop.test/" ? (302, "/login") : (500, null);

        Run(5, "monitor-expect-status = \"200-399\"");

        Assert.Equal("passed: status 302 to http://shop.test/login, not followed", Shop.DescribeResult());
    }

    [Fact]
    public void Endless_chain_passes_after_four_redirects()
    {
        _respond = _ => (302, $"/{_requests.Count}");

        Run(9, "");

        Assert.Equal((5, "passed: status 302 to http://shop.test/5, not followed"), (_requests.Count, Shop.DescribeResult()));
    }

    [Theory]
    [InlineData("first", "passed: status 200")]
    [InlineData("second", "passed: status 200")]
    [InlineData("third", "failed: no text")]
    public void Text_may_be_in_any_response(string text, string result)
    {
        _respond = url => url == "shop.test/" ? (302, "/second") : (200, null);

        Run(5, $"monitor-expect-string = {text}");

        Assert.Equal($"{result} after a redirect to /second", Shop.DescribeResult());
    }

    [Fact]
    public void Changed_site_goes_first_and_confirms_its_failure_without_an_outage()
    {
        var others = string.Concat(Enumerable.Range(0, 20).Select(i => $"\"s{i}.test\".to = \"10.0.0.21:80\"\n"));
        Run(3, "monitor-interval = 1h", others);
        Assert.Equal(MonitorProgress.Passed, Shop.Read().Progress);
        _respond = url => (url == "shop.test/" ? 500 : 200, null);
        _requests.Clear();

        Run(3, "monitor-interval = 1h, request-headers.X-Release = 2", others);

        Assert.Equal(["shop.test/", "shop.test/"], _requests[..2]);
        Assert.Equal((new MonitorReading(MonitorProgress.Failed, "status 500", true), false), (Shop.Read(), Shop.IsDown));
    }

    [Fact]
    public void Rollback_ends_the_outage_of_a_hanging_release()
    {
        Run(3, "");
        _respond = _ => (Hangs, null);
        Run(25, "request-headers.X-Release = 2");
        Assert.True(Shop.IsDown);
        _respond = _ => (200, null);

        Run(3, "");

        Assert.Equal((MonitorProgress.Passed, false), (Shop.Read().Progress, Shop.IsDown));
    }

    [Fact]
    public void Repeated_move_to_a_hanging_server_fails_again()
    {
        for (var attempt = 0; attempt < 2; attempt++)
        {
            _respond = _ => (200, null);
            Run(3, "");
            _respond = _ => (Hangs, null);

            Run(25, "", address: "10.0.0.22:80");

            Assert.Equal(MonitorProgress.Failed, Shop.Read().Progress);
        }
    }

    [Fact]
    public void Changed_site_waits_for_an_outstanding_request_until_its_timeout()
    {
        _respond = _ => (Hangs, null);
        Run(3, "");

        Run(5, "request-headers.X-Release = 2");
        Assert.Single(_requests);

        Run(60, "request-headers.X-Release = 2");
        Assert.Equal((2, true), (_requests.Count, Shop.IsDown));
    }

    [Theory]
    [InlineData("route=%[path]", "route=/a%26b&page=2")]
    [InlineData("q=%[path,regsub(^/,)]&h=%[host]?", "q=a%26b&h=shop.test")]
    [InlineData("p=%[url_param(page)]&%[query]?", "p=2&page=2")]
    public void Fallback_gets_its_query(string template, string query) =>
        Assert.Equal(query, TextFormat.ExpandQuery(template, new(new("GET", "/a&b?page=2", "shop.test", []), new())));

    IProbe IProbeFactory.Create(string backend, CheckSettings check, ServerSettings server)
    {
        var request = ((PageProbeSettings)check.Probe).Request;
        _requests.Add(request.Host + request.Uri.Text);
        var (status, location) = _respond(_requests[^1]);
        if (status == Hangs)
            return new HangingProbe();
        var page = new PageResponse(status) { Location = location, SetsCookie = _setsCookie };
        if (!request.Statuses.Any(range => status >= range.Min && status <= range.Max))
            return new FixedProbe(new(ProbeCode.L7STS, $"status {status}", default) { Page = page });
        return (request.Uri.Text == "/" ? "first" : request.Uri.Text).Contains(request.ExpectedText, StringComparison.Ordinal)
            ? new FixedProbe(new(ProbeCode.L7OK, $"status {status}", default) { Page = page })
            : new FixedProbe(new(ProbeCode.L7STS, "no text", default) { Page = page with { LacksText = true } });
    }

    IProbe IProbeFactory.CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();

    private void Run(int seconds, string keys, string others = "", string address = "10.0.0.21:80")
    {
        var previous = _settings;
        _settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.site-defaults { https = off, monitor = "/" }
            ha.sites {
              "shop.test" {
                to = "{{address}}"
                {{keys}}
              }
              {{others}}
            }
            """).Services;
        if (previous is not null)
            _monitor.Monitors.OnReload(previous, _settings);
        var health = _settings.Backends.ToDictionary(each => each.Name, each => new HealthMessages.BackendChanged(each.Name, false, [
            .. each.Servers.Select(server => new HealthMessages.BackendServer(server.Name, "", 100, HealthState.Up, default, default))]));
        for (; seconds > 0; seconds--, _clock.AdvanceSeconds(1))
            _monitor.Update(_settings, new([], []), health, _problems);
    }

    private sealed class FixedProbe(ProbeResult result) : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel) => Task.FromResult(result);
    }

    private sealed class HangingProbe : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel) => new TaskCompletionSource<ProbeResult>().Task;
    }
}
