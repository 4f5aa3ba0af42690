using System.Text;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Failover;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>Tests the policy in virtual time, with three servers that have all just served a page.</summary>
public sealed class FailoverPolicyTests
{
    private static readonly uint Page = ClassOf("/page");
    private static readonly uint Other = ClassOf("/other");

    private readonly FailoverPolicy _policy = new();
    private readonly ServerRecord _a = new();
    private readonly ServerRecord _b = new();
    private readonly ServerRecord _c = new();
    private long _now = 1_000_000;

    public FailoverPolicyTests()
    {
        _policy.SetServers(All, _now);
        foreach (var server in All)
            Serve(server, Page);
    }

    private ServerRecord[] All => [_a, _b, _c];

    [Theory]
    [InlineData("/user/17/orders", "/user/9f3a/orders", true)]
    [InlineData("/index.php?page=a&id=1", "/index.php?page=b&id=2", true)]
    [InlineData("/index.php?page=a", "/index.php?code=a", false)]
    [InlineData("/user/17/orders", "/user/17/report", false)]
    public void Class_ignores_identifiers_and_values(string first, string second, bool isSame) =>
        Assert.Equal(isSame, ClassOf(first) == ClassOf(second));

    [Fact]
    public void Three_failures_of_a_working_page_make_a_suspect_that_five_trials_clear()
    {
        Repeat(2, () => Fail(_a, Page));
        Assert.Equal(ServerFault.None, _a.Fault);
        Fail(_a, Page);
        Assert.Equal(ServerFault.Errors, _a.Fault);
        Assert.Equal(ServerRank.Responding, RankOf(_a));

        _now += 500;
        for (var trial = 0; trial < 5; trial++)
        {
            Assert.Equal(ServerFault.Errors, _a.Fault);
            Assert.Equal(ServerRank.Preferred, RankOf(_a));
            _policy.OnSelected(_a, TrialUse.Safe, _now);
            Assert.Equal(ServerRank.Responding, RankOf(_a));
            Serve(_a, Page);
        }

        Assert.False(_policy.HasSuspects);
        Assert.Equal(1, _a.Suspicions);
    }

    [Fact]
    public void Pause_between_failed_trials_doubles_up_to_8_seconds()
    {
        Repeat(3, () => Fail(_a, Page));
        List<long> pauses = [];
        Repeat(6, () =>
        {
            pauses.Add(_a.NextTrial - _now);
            _now = _a.NextTrial;
            Serve(_b, Page);
            Fail(_a, Page);
        });
        Assert.Equal([500, 1000, 2000, 4000, 8000, 8000], pauses);
    }

    [Fact]
    public void Unsafe_request_is_a_trial_only_if_no_safe_one_comes()
    {
        Repeat(3, () => Fail(_a, Page));
        _now += 4000;
        _policy.OnSelected(_b, TrialUse.Safe, _now);
        _now += 4000;
        Assert.Equal(ServerRank.Responding, _policy.RankOf(_a, TrialUse.Unsafe, _now));
        _now += 1000;
        Assert.Equal(ServerRank.Preferred, _policy.RankOf(_a, TrialUse.Unsafe, _now));
        Assert.Equal(ServerRank.Responding, _policy.RankOf(_a, TrialUse.Never, _now));
    }

    [Fact]
    public void Unknown_page_condemns_a_server_only_if_another_server_handles_it()
    {
        Repeat(50, () => Fail(_a, Other));
        Assert.False(_policy.HasSuspects);
        Repeat(2, () => FailAndRepeat(_a, _b, ClassOf($"/x{(char)('a' + (_now % 26))}"), helps: true));
        Assert.Equal(ServerFault.Errors, _a.Fault);
    }

    [Fact]
    public void Broken_url_behind_a_single_path_condemns_no_server_and_gets_few_repeats()
    {
        var repeats = 0;
        for (var i = 0; i < 300; i++)
        {
            repeats += FailAndRepeat(All[i % 3], All[(i + 1) % 3], Page, helps: false) ? 1 : 0;
            if (i % 10 == 0)
                Serve(_c, Page);
            Assert.False(_policy.HasSuspects);
        }

        Assert.Equal(5, repeats);
        Assert.True(FailAndRepeat(_a, _b, Other, helps: true));
    }

    [Theory]
    [InlineData(2, 10)]
    [InlineData(2000, 410)]
    public void Budget_grows_with_the_rate_and_refunds_attempts_that_help(int rate, int expected)
    {
        _policy.OnSecond(rate, _now);
        var attempt = Send(_a, Page);
        Assert.Equal(expected, Enumerable.Range(0, 1000).Count(_ => _policy.TryBeginRepeat(attempt, _now)));
        _policy.OnRepeatEnded(attempt, _b, hasSucceeded: true, _now);
        Assert.True(_policy.TryBeginRepeat(attempt, _now));
        Assert.False(_policy.TryBeginRepeat(attempt, _now));
    }

    [Fact]
    public void Failures_of_many_different_pages_make_a_suspect()
    {
        foreach (var name in "abcdef")
            Fail(_a, ClassOf($"/article-{name}"));
        Assert.Equal(ServerFault.Errors, _a.Fault);
    }

    [Fact]
    public void Errors_that_all_servers_share_make_no_suspect()
    {
        var random = new Random(1);
        for (var i = 0; i < 5000; i++)
            _policy.OnResponse(Send(All[i % 3], Page), random.Next(10) == 0 ? 500 : 200, _now);
        Assert.Equal(0, All.Sum(server => server.Suspicions));

        Repeat(40, () => Serve(_b, Page));
        Repeat(10, () => Fail(_a, Page));
        Assert.Equal(ServerFault.Errors, _a.Fault);
    }

    [Fact]
    public void Status_404_passes_no_trial()
    {
        Repeat(3, () => Fail(_a, Page));
        Repeat(10, () => _policy.OnResponse(Send(_a, Page), 404, _now));
        Assert.Equal(ServerFault.Errors, _a.Fault);
    }

    [Fact]
    public void Silence_of_all_servers_makes_no_suspect()
    {
        Assert.All(All, server => Assert.True(server.Silence.TryBeginProbe(_now + 500)));
        Array.ForEach(All, server => _policy.OnProbeIgnored(server, _now + 15_000));
        Assert.False(_policy.HasSuspects);
    }

    [Fact]
    public void Unreachable_server_is_cleared_by_a_connection_a_passed_check_or_time()
    {
        Array.ForEach(All, server => _policy.OnConnectFailed(server, _now));
        Assert.Equal(ServerRank.Unreachable, RankOf(_a));
        _policy.OnConnected(_a, 1);
        _policy.SetServers([_a, _c], _now);
        _policy.SetServers(All, _now);
        Assert.Equal([ServerFault.None, ServerFault.None, ServerFault.Unreachable], All.Select(server => server.Fault));
        _policy.OnSecond(0, _now + 31_000);
        Assert.False(_policy.HasSuspects);
    }

    [Fact]
    public void Outage_lasts_from_the_first_refusal_until_a_connection_and_paces_attempts()
    {
        _policy.Outage.Observe(_now);
        _policy.SetServers([], _now + 5000);
        _policy.OnSecond(0, _now + 60_000);
        Assert.Equal(60_000, _policy.Outage.GetAge(_now + 60_000));
        Assert.Equal(20, Enumerable.Range(0, 1000).Count(elapsed => _policy.Outage.TryClaimAttempt(_now + elapsed)));
        _policy.OnConnected(_a, 1);
        Assert.False(_policy.Outage.IsOngoing);
    }

    [Fact]
    public void Connect_limit_follows_distant_servers()
    {
        Assert.Equal(250, _policy.ConnectLimit);
        Repeat(100, () => _policy.OnConnected(_a, 300));
        Assert.InRange(_policy.ConnectLimit, 1100, 1200);
    }

    private static uint ClassOf(string target)
    {
        var query = target.IndexOf('?') is >= 0 and var start ? start : target.Length;
        return RequestClasses.Classify(1, Encoding.ASCII.GetBytes(target[..query]), Encoding.ASCII.GetBytes(target[query..]));
    }

    private static void Repeat(int count, Action action)
    {
        for (var i = 0; i < count; i++)
            action();
    }

    private ServerRank RankOf(ServerRecord server) => _policy.RankOf(server, TrialUse.Safe, _now);

    private Attempt Send(ServerRecord server, uint requestClass)
    {
        _policy.OnSent(server, ++_now);
        return new Attempt(server, requestClass, _now);
    }

    private void Serve(ServerRecord server, uint requestClass) => _policy.OnResponse(Send(server, requestClass), 200, _now += 60);

    private Attempt Fail(ServerRecord server, uint requestClass)
    {
        var attempt = Send(server, requestClass);
        _policy.OnResponse(attempt, 503, _now);
        return attempt;
    }

    /// <returns>False if the budget did not allow the second attempt.</returns>
    private bool FailAndRepeat(ServerRecord first, ServerRecord second, uint requestClass, bool helps)
    {
        var attempt = Fail(first, requestClass);
        if (!_policy.TryBeginRepeat(attempt, _now))
            return false;
        _policy.OnRepeatEnded(attempt, second, helps, _now);
        if (helps)
            Serve(second, requestClass);
        else
            Fail(second, requestClass);
        return true;
    }
}
