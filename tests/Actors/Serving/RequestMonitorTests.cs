using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class RequestMonitorTests
{
    private readonly NodeProblems _problems = new(new ManualClock());
    private readonly ManualClock _clock = new();
    private readonly RequestMonitor _monitor;
    private ExchangeCounters _counts = new();
    private long _refused;
    private NodeConfiguration _settings = Samples.Settings("h1", []);

    public RequestMonitorTests()
    {
        _monitor = new(new FakeProbes(), _clock);
        Run(30, ok: 100);
    }

    [Theory]
    [InlineData(1, 0, 0, 100, true)]
    [InlineData(20, 66, 0, 33, true)]
    [InlineData(10, 0, 0, 1, true)]
    [InlineData(30, 95, 0, 5, false)]
    [InlineData(30, 0, 1000, 0, false)]
    public void Problem_is_raised_for_a_large_share_of_server_errors(int seconds, int ok, int rejected, int failed, bool isRaised)
    {
        Run(seconds, ok, rejected, failed);

        Assert.Equal(isRaised ? ["backend app"] : [], _problems.Current.Select(problem => problem.Subject));
    }

    [Theory]
    [InlineData(2, 100)]
    [InlineData(3, 1)]
    [InlineData(361, 0)]
    public void Problem_ends_when_requests_succeed_or_stop(int seconds, int ok)
    {
        Run(40, failed: 100);
        Run(seconds, ok);

        Assert.Empty(_problems.Current);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(300)]
    public void Quiet_site_is_judged_by_its_last_requests(int interval)
    {
        for (var request = 0; request < 10; request++)
        {
            Run(1, failed: 1);
            Run(interval);
        }

        Assert.Equal(ProblemKind.FailedRequests, Assert.Single(_problems.Current).Kind);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    [InlineData(0, 0)]
    public void Scanner_that_gets_500_causes_only_a_warning(int ok, int rejected)
    {
        Run(120, ok, rejected, scanned: 1000);

        Assert.Equal(ProblemKind.OnlyErrors, Assert.Single(_problems.Current).Kind);
    }

    [Theory]
    [InlineData(10, 90, true)]
    [InlineData(60, 40, false)]
    public void Limit_that_refuses_most_visitors_of_an_untrusted_proxy_is_a_problem(int ok, int proxied, bool isRaised)
    {
        Run(10, ok, rejected: proxied, proxied: proxied);
        Assert.Equal(isRaised, _problems.Current.Any(problem => problem.Text.Contains("trusted-proxies", StringComparison.Ordinal)));

        Run(6, ok);
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Failures_of_a_backend_without_servers_do_not_count_after_its_recovery()
    {
        Run(5, failed: 100, isEmpty: true);
        Run(2);

        Assert.Empty(_problems.Current);
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "backend b")]
    public void Recovery_of_one_site_ends_the_wait_for_the_quiet_sites_of_its_server(int failuresOfB, string subjects)
    {
        Dictionary<string, ExchangeCounters> counts = new() { ["a"] = new(), ["b"] = new() };
        for (var second = 0; second < 55; second++)
        {
            _clock.AdvanceSeconds(1);
            counts["a"] = second < 40 ? Add(counts["a"], 0, 5) : Add(counts["a"], 5, 0);
            counts["b"] = Add(counts["b"], 0, second < 40 ? 5 : failuresOfB);
            DataPlaneCounters read = new([], [.. counts.Select(each => new BackendCounters(each.Key, 0) { Exchanges = each.Value })]);
            _monitor.Update(SampleSites.Settings, read, Health(isEmpty: false), _problems);
        }

        Assert.Equal(subjects, string.Join(' ', _problems.Current.Select(problem => problem.Subject)));

        static ExchangeCounters Add(ExchangeCounters before, int good, int failed) => new()
        {
            Visits = before.Visits + good + failed,
            GoodVisits = before.GoodVisits + good,
            FailedVisits = before.FailedVisits + failed,
            OutageVisits = before.OutageVisits + failed,
        };
    }

    [Fact]
    public void Connections_that_reach_no_server_count_in_mode_tcp()
    {
        _refused = 10;
        Run(1);

        Assert.Equal("frontend www", Assert.Single(_problems.Current).Subject);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Refused_mail_users_fail_their_service_only_if_no_check_can_name_the_server(bool isChecked)
    {
        var backend = _settings.Backends[0];
        backend = backend with { Balance = BalanceAlgorithm.User, Check = isChecked ? backend.Check : null };
        _settings = _settings with { Backends = [backend] };
        _refused = 10;

        Run(1);

        Assert.Equal(isChecked, _problems.Current.IsEmpty);
    }

    [Theory]
    [InlineData(20, 0, SuccessTrend.NoneSucceed)]
    [InlineData(2, 0, SuccessTrend.Unclear)]
    [InlineData(20, 20, SuccessTrend.MostSucceed)]
    [InlineData(2000, 20, SuccessTrend.Unknown)]
    public void Trend_tells_rejecting_all_clients_from_a_flood_of_bad_requests(int total, int succeeded, SuccessTrend expected)
    {
        var window = new RequestWindow(default);
        for (var second = 0; second <= 2; second++)
            window.Add(new RequestCounts(20 + (second * total), 20 + (second * succeeded), 0));

        Assert.Equal(expected, window.Trend);
    }

    private static Dictionary<string, HealthMessages.BackendChanged> Health(bool isEmpty) => new() { ["app"] = new("app", isEmpty, []) };

    private void Run(int seconds, int ok = 0, int rejected = 0, int failed = 0, bool isEmpty = false, int scanned = 0, int proxied = 0)
    {
        for (var second = 0; second < seconds; second++)
        {
            _counts = new()
            {
                Visits = _counts.Visits + ok + rejected + failed + scanned,
                GoodVisits = _counts.GoodVisits + ok,
                FailedVisits = _counts.FailedVisits + failed + scanned,
                OutageVisits = _counts.OutageVisits + failed,
                ProxiedRefusals = _counts.ProxiedRefusals + proxied,
            };
            var backend = new BackendCounters("app", 0) { Exchanges = _counts };
            DataPlaneCounters read = new([new("www", 0, _refused, _refused, 0, 0)], [backend]);
            _clock.AdvanceSeconds(1);
            _monitor.Update(_settings, read, Health(isEmpty), _problems);
        }
    }
}
