using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

public sealed class LimitReaderTests
{
    private const string Http = "mode = http, acls { login = \"path /login\", inner = \"src 10.0.0.0/8\" }";

    [Fact]
    public void Rate_limit_is_parsed_into_key_threshold_and_action()
    {
        var limit = Read("over = \"src/24/48 conn-rate 20/10s\", then = \"ban 10m\", size = 1000000");

        Assert.Equal(
            new LimitSettings(
                "l",
                new LimitKey(StickKey.Source, "", 24, 48),
                LimitCount.Connections,
                20,
                TimeSpan.FromSeconds(10),
                new LimitAction.Ban(TimeSpan.FromMinutes(10)))
            {
                Size = 1_000_000,
                Text = "src/24/48 conn-rate 20/10s",
                ThenText = "ban 10m",
            },
            limit);
    }

    [Theory]
    [InlineData("src conn-cur 50", LimitCount.OpenConnections, 50, 0)]
    [InlineData("hdr(X-Key) http-req-rate 100/1m", LimitCount.Requests, 100, 60)]
    [InlineData("cook(id) http-req-rate 100/1m", LimitCount.Requests, 100, 60)]
    [InlineData("src http-err-rate 0/1h", LimitCount.Errors, 0, 3600)]
    [InlineData("src http-req-rate 1000/24h", LimitCount.Requests, 1000, 86400)]
    [InlineData("src bytes-out-rate 1000000000000/1s", LimitCount.BytesOut, 1_000_000_000_000, 1)]
    public void Haproxy_counter_names_are_accepted(string over, LimitCount count, long max, int seconds)
    {
        var limit = Read($"over = \"{over}\", then = reject", Http);

        Assert.Equal((count, max, TimeSpan.FromSeconds(seconds)), (limit.Count, limit.Max, limit.Period));
    }

    [Fact]
    public void Limit_condition_is_built_from_acls() =>
        Assert.IsType<HttpCondition.All>(
            Read("over = \"src http-req-rate 5/1m\", then = \"deny 503\", if = \"login and not inner\"", Http).When);

    [Theory]
    [InlineData("over = \"src conn-rate 20\", then = log", "over", "must be \"KEY COUNTER NUMBER/PERIOD\"")]
    [InlineData("over = \"src conn-cur 20/10s\", then = log", "over", "20/10s: must be a whole number")]
    [InlineData("over = \"src conn-rate 20/10\", then = log", "over", "10: must be a duration with a unit")]
    [InlineData("over = \"src/33 conn-cur 1\", then = log", "over", "33: must be a prefix length, 1-32")]
    [InlineData("over = \"hdr(X-Key) conn-cur 1\", then = log", "over", "this key supports only http-req-rate")]
    [InlineData("over = \"src http-req-rate 1/1s\", then = log", "over", "needs mode = http")]
    [InlineData("over = \"src conn-cur 1\", then = deny", "then", "needs mode = http")]
    [InlineData("over = \"src conn-cur 1\", then = \"tarpit 2m\"", "then", "must be a duration with a unit, 100ms-1m")]
    [InlineData("over = \"src conn-cur 1\", then = drop", "then", "must be one of: log; reject;")]
    [InlineData("over = \"src conn-cur 1\", then = log, if = outer", "if", "outer: must be the name of an acl")]
    [InlineData("over = \"src conn-cur 1\", then = log, size = 63", "size", "must be a whole number, 64-10000000")]
    public void Rejects_invalid_limits(string limit, string key, string rule) => Rejects(limit, "", key, rule);

    [Theory]
    [InlineData("over = \"hdr(X-Key) http-req-rate 1/1s\", then = \"ban 1m\"", "then", "only addresses can be banned")]
    [InlineData("over = \"src conn-cur 1\", then = log, if = login", "if", "come before the first request")]
    [InlineData("over = \"src conn-cur 1\", then = \"deny 200\"", "then", "200: must be one of")]
    public void Rejects_invalid_http_limits(string limit, string key, string rule) => Rejects(limit, Http, key, rule);

    [Fact]
    public void Frontend_can_have_at_most_32_limits()
    {
        var limits = string.Join(", ", Enumerable.Range(1, 33).Select(i => $"l{i} {{ over = \"src conn-cur {i}\", then = log }}"));

        Assert.Equal("ha.frontends.www.limits", TestConfig.ReadSingleError(Frontend($"limits {{ {limits} }}")).Path);
    }

    private static void Rejects(string limit, string more, string key, string rule)
    {
        var error = TestConfig.ReadSingleError(Frontend($"{more}\nlimits {{ l {{ {limit} }} }}"));
        Assert.Equal($"ha.frontends.www.limits.l.{key}", error.Path);
        Assert.Contains(rule, error.Rule);
    }

    private static LimitSettings Read(string limit, string more = "") =>
        Assert.Single(TestConfig.ReadValid(Frontend($"{more}\nlimits {{ l {{ {limit} }} }}")).Services.Frontends.Single().Limits);

    private static string Frontend(string text) =>
        $"{TestConfig.Node}{TestConfig.App}ha.frontends.www {{ bind = \"*:80\", backend = app\n{text} }}";
}
