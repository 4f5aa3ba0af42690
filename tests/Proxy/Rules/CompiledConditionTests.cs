using System.Collections.Immutable;
using System.Net;
using System.Text;
using HaActors.Net.Files;
using HaActors.Net.Model;
using static HaActors.Net.Model.HttpMatch;

namespace HaActors.Proxy.Tests.Rules;

public sealed class CompiledConditionTests(RuleDriver rules) : IClassFixture<RuleDriver>
{
    [Theory]
    [InlineData(Exact, "ab", false, "ab", "abc")]
    [InlineData(Exact, "AZ", true, "az", "azz")]
    [InlineData(Exact, "@", true, "@", "`")]
    [InlineData(Exact, "[", true, "[", "{")]
    [InlineData(Begin, "ab", false, "abc", "cab")]
    [InlineData(End, "ab", false, "cab", "b")]
    [InlineData(Contains, "ab", false, "abc", "ABc")]
    [InlineData(Contains, "ab", true, "cAB", "cAc")]
    [InlineData(Regex, "^a+$", false, "aa", "AA")]
    public void Header_value_is_compared_by_the_match_method(HttpMatch match, string value, bool ignoreCase, string matching, string other)
    {
        var condition = new HttpCondition.Text(HttpSubject.Header, "X-T", match, [value], ignoreCase);

        Assert.True(rules.Matches(condition, headers: $"Host: h|X-T: {matching}"));
        Assert.False(rules.Matches(condition, headers: $"Host: h|X-T: {other}"));
    }

    [Theory]
    [InlineData(HttpSubject.Path, Exact, "/a", "/%61?q", "/a/")]
    [InlineData(HttpSubject.Path, Exact, "/%61", "/a", "/b")]
    [InlineData(HttpSubject.Path, Exact, "/a b~", "/a%20b~", "/ab~")]
    [InlineData(HttpSubject.Path, Begin, "/a/", "/b/../a/c", "/a/../b")]
    [InlineData(HttpSubject.Path, Contains, "..", "/a/../b", "/a/b")]
    [InlineData(HttpSubject.Path, Regex, @"\.\.", "/a/../b", "/a/b")]
    [InlineData(HttpSubject.Path, Contains, "%2F", "/a%2fb", "/a/b")]
    [InlineData(HttpSubject.Path, Contains, "%2f", "/a%2Fb", "/a/b")]
    [InlineData(HttpSubject.Path, Regex, "a%2fB", "/a%2FB", "/a%2Fb")]
    [InlineData(HttpSubject.Url, Exact, "/a?q=b", "/%61?q=%62", "/a")]
    [InlineData(HttpSubject.Query, Exact, "q=a", "/?q=%61", "/")]
    [InlineData(HttpSubject.Query, Contains, "%2f", "/?q=%2F", "/?q=%2E")]
    [InlineData(HttpSubject.QueryParameter, Exact, "a b", "/?Q=x&Q=a+b", "/?q=a+b")]
    [InlineData(HttpSubject.QueryParameter, Exact, "%61", "/?Q=%61", "/?Q=a")]
    [InlineData(HttpSubject.QueryParameter, Exact, "\u00e9\n", "/?Q=%C3%A9%0A", "/?Q=%E9%0A")]
    public void Request_target_is_normalized_before_matching(
        HttpSubject subject, HttpMatch match, string value, string matching, string other)
    {
        var condition = new HttpCondition.Text(subject, "Q", match, [value], false);

        Assert.Equal((true, false), (rules.Matches(condition, matching), rules.Matches(condition, other)));
    }

    [Theory]
    [InlineData(HttpSubject.Path, "/a", "/%61")]
    [InlineData(HttpSubject.Path, "/%61", "/a")]
    [InlineData(HttpSubject.Query, "q=a", "/?q=%61")]
    public void Raw_matching_does_not_decode(HttpSubject subject, string value, string target) =>
        Assert.False(rules.Matches(new HttpCondition.Text(subject, "", Exact, [value], false), target, normalizes: false));

    [Theory]
    [InlineData(Exact, "a.test", "A.test.:80", "b.test")]
    [InlineData(Exact, "A.test.", "a.test", "b.test")]
    [InlineData(Exact, "a.test:81", "A.test:81", "a.test:82")]
    [InlineData(Begin, "www.", "WWW.test", "wwwx.test")]
    [InlineData(Regex, "^A", "A.test", "a.test")]
    public void Host_is_normalized_before_matching(HttpMatch match, string value, string matching, string other)
    {
        var condition = new HttpCondition.Text(HttpSubject.Host, "", match, [value], false);

        Assert.True(rules.Matches(condition, headers: $"Host: {matching}"));
        Assert.False(rules.Matches(condition, headers: $"Host: {other}"));
    }

    [Theory]
    [InlineData(HttpSubject.Header, "b", "X-T: x|X-T: a, b", true)]
    [InlineData(HttpSubject.Header, "", "X-T: a,", true)]
    [InlineData(HttpSubject.Header, "b", "X-T: B, c", false)]
    [InlineData(HttpSubject.FullHeader, "b", "X-T: a, b", false)]
    [InlineData(HttpSubject.Cookie, "b", "Cookie: c=d|Cookie: X-T=a; X-T=b", true)]
    [InlineData(HttpSubject.Cookie, "b", "Cookie: x-t=b; X-T=a", false)]
    public void Condition_matches_if_any_value_of_the_named_header_or_cookie_matches(
        HttpSubject subject, string value, string headers, bool matches) =>
        Assert.Equal(matches, rules.Matches(new HttpCondition.Text(subject, "X-T", Exact, [value], false), headers: $"Host: h|{headers}"));

    [Theory]
    [InlineData("a", "/?q=%61", true)]
    [InlineData("a", "/?q=%2561", false)]
    [InlineData("\n", "/?q=%0A", true)]
    public void Converter_decodes_a_parameter_exactly_once(string value, string target, bool matches)
    {
        var condition = new HttpCondition.Text(HttpSubject.QueryParameter, "q", Exact, [value], false) { Converters = "url_dec" };

        Assert.Equal(matches, rules.Matches(condition, target));
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 4)]
    public void Header_count_condition_includes_its_lower_and_upper_bound(bool splitsAtCommas, int count) => Assert.Equal(
        [count],
        Enumerable.Range(0, 6)
            .Where(n => rules.Matches(new HttpCondition.HeaderCount("X-T", splitsAtCommas, n, n), headers: "Host: h|X-T: a,b,|X-T: c")));

    [Fact]
    public void Port_range_includes_both_bounds() =>
        Assert.Equal([80], Enumerable.Range(79, 3).Where(port => rules.Matches(new HttpCondition.Port(port, port))));

    [Theory]
    [InlineData("/a")]
    [InlineData("/b")]
    public void Each_key_matches_exactly_one_of_ten_percentage_ranges(string target) => Assert.Single(
        Enumerable.Range(0, 10), tenth => rules.Matches(new HttpCondition.Percent("%[path]", tenth * 10, (tenth + 1) * 10), target));

    [Theory]
    [InlineData(80, 80, true, true)]
    [InlineData(80, 81, false, true)]
    [InlineData(81, 81, false, false)]
    public void All_condition_requires_every_operand_and_Any_condition_at_least_one(int first, int second, bool all, bool any)
    {
        HttpCondition[] parts = [new HttpCondition.Port(first, first), new HttpCondition.Port(second, second)];

        Assert.Equal((all, any), (rules.Matches(new HttpCondition.All([.. parts])), rules.Matches(new HttpCondition.Any([.. parts]))));
        Assert.Equal(!any, rules.Matches(new HttpCondition.Not(new HttpCondition.Any([.. parts]))));
    }

    [Fact]
    public void Long_lists_and_maps_are_compiled_once_for_all_loops()
    {
        var values = Enumerable.Range(0, 20_000).Select(i => $"10.{i >> 7}.{(i & 127) * 2}.1").ToImmutableArray();
        var map = new FileSnapshot(new() { ["/map"] = Encoding.ASCII.GetBytes(string.Concat(values.Select(value => $"{value} x\n"))) });
        var condition = new HttpCondition.Any(
        [
            new HttpCondition.Source([.. values.Select(value => IPNetwork.Parse($"{value}/32"))]),
            new HttpCondition.Text(HttpSubject.Header, "X-T", Exact, values, false),
            new HttpCondition.Text(HttpSubject.Header, "X-T", Exact, ["x"], false) { Converters = "map(/map)" },
        ]);

        var first = MeasureCompilation();

        Assert.InRange(MeasureCompilation(), 0, first / 50);

        long MeasureCompilation()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            map.Replay(() => Assert.True(rules.Matches(condition, headers: "Host: h|X-T: 10.0.2.1")));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }
}
