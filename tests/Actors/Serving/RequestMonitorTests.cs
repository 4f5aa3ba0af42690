using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class RequestMonitorTests
{
    private readonly NodeProblems _problems = new(new ManualClock());
    private readonly RequestMonitor _monitor = new();
    private readonly long[] _answers = new long[6];
    private long _refused;

    public RequestMonitorTests() => Run(30, ok: 100);

    [Theory]
    [InlineData(1, 0, 0, 100, true)]
    [InlineData(2, 66, 0, 33, true)]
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
    [InlineData(20, 0)]
    public void Problem_ends_when_requests_succeed_or_stop(int seconds, int ok)
    {
        Run(5, failed: 100);
        Run(seconds, ok);

        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Failures_of_a_backend_without_servers_do_not_count_after_its_recovery()
    {
        Run(5, failed: 100, isEmpty: true);
        Run(2);

        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Connections_that_reach_no_server_count_in_mode_tcp()
    {
        _refused = 10;
        Run(1);

        Assert.Equal("frontend www", Assert.Single(_problems.Current).Subject);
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

    private void Run(int seconds, int ok = 0, int rejected = 0, int failed = 0, bool isEmpty = false)
    {
        for (var second = 0; second < seconds; second++)
        {
            _answers[1] += ok;
            _answers[3] += rejected;
            _answers[4] += failed;
            var backend = new BackendCounters("app", 0) { Exchanges = new() { Requests = _answers.Sum(), Answers = [.. _answers] } };
            _monitor.Update(Samples.Settings("h1", []), new([new("www", 0, _refused, _refused, 0, 0)], [backend]), _ => isEmpty, _problems);
        }
    }
}
