using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Proxy.Tests.Rules;

public sealed class RuleSetTests(RuleDriver rules) : IClassFixture<RuleDriver>
{
    public static TheoryData<HttpAction[], string, string> HeaderActions => new()
    {
        { [new AddHeaderAction("A", "3")], "Host|A|B", "A: 3\r\n" },
        {
            [new AddHeaderAction("A", "3"), new AddHeaderAction("AB", "4"), new SetHeaderAction("a", "%[hdr(A)]5")],
            "Host|B", "AB: 4\r\na: 35\r\n"
        },
        {
            [new AddHeaderAction("C", "3"), new AddHeaderAction("A", "4"), new AddHeaderAction("A", "5"), new DeleteHeaderAction("a")],
            "Host|B", "C: 3\r\n"
        },
        { [new ReplaceHeaderAction("A", "(1)", @"\1\\x")], "Host|B", "A: 1\\x\r\n" },
        { [new ReplaceHeaderAction("A", "2", "x")], "Host|A|B", "" },
        { [new DeleteHeaderAction("A"), new ReplaceHeaderAction("A", "1", "x")], "Host|B", "" },
        {
            [
                new AddHeaderAction("C", "3"), new AddHeaderAction("B", "4"), new AddHeaderAction("B", "3"),
                new ReplaceHeaderAction("B", "(3)", @"\1x"),
            ],
            "Host|A|B",
            "C: 3\r\nB: 4\r\nB: 3x\r\n"
        },
    };

    [Theory]
    [MemberData(nameof(HeaderActions), DisableDiscoveryEnumeration = true)]
    public void Header_actions_apply_in_order(HttpAction[] actions, string kept, string added)
    {
        var result = rules.Apply("/", "Host: h|A: 1|B: 2", Always(actions));

        Assert.Equal((kept, added, false), (result.Kept, Text(result.Changes.Headers.All), result.Changes.Failed));
    }

    [Fact]
    public void Login_prints_without_its_query() => Assert.DoesNotContain("secret", $"{new ForwardAuthAction("a", "/verify?secret", [])}");

    [Fact]
    public void First_matching_deny_rule_skips_the_remaining_rules()
    {
        var result = rules.Apply(
            "/", "Host: h",
            [new(new HttpCondition.Tls(), new DenyAction(400)), .. Always(new DenyAction(403), new AddHeaderAction("A", "1"))]);

        Assert.Equal((new DenyAction(403), 0), (result.Response, result.Changes.Headers.Length));
    }

    [Fact]
    public void Allow_rule_skips_a_later_deny_rule() =>
        Assert.Null(rules.Apply("/", "Host: h", Always(new AllowAction(), new DenyAction(403))).Response);

    [Theory]
    [InlineData("/old/a%2Fb?q", "/new/a%2Fb?q")]
    [InlineData("/%6Fld/a?q", "/new/a?q")]
    [InlineData("/%6Fther", "")]
    public void Replace_path_rule_matches_the_raw_path_first_and_then_the_normalized_path(string target, string replaced) => Assert.Equal(
        replaced, Text(rules.Apply(target, "Host: h", Always(new ReplacePathAction("^/old(.*)", @"/new\1"))).Changes.Target));

    [Theory]
    [InlineData("/a", false)]
    [InlineData("", true)]
    [InlineData("a", true)]
    [InlineData("/a b", true)]
    [InlineData("/a?b", true)]
    public void Set_path_rule_fails_if_the_new_value_is_not_a_valid_path(string value, bool fails) =>
        Assert.Equal(fails, rules.Apply("/", $"Host: h|A: {value}", Always(new SetPathAction("%[fhdr(A)]"))).Changes.Failed);

    [Fact]
    public void Request_stays_marked_as_failed_after_an_oversized_header_rewrite_even_if_later_rules_succeed()
    {
        var actions = Always(
            new AddHeaderAction("B", "%[fhdr(A)]%[fhdr(A)]"),
            new AddHeaderAction("C", "1"),
            new ReplaceHeaderAction("Host", "h", "i"),
            new SetVariableAction("v", "1"),
            new SetPathAction("/a"));

        Assert.True(rules.Apply("/", $"Host: h|A: {new string('a', 9000)}", actions).Changes.Failed);
    }

    [Theory]
    [InlineData("A", "1")]
    [InlineData("Missing", "first")]
    public void Variable_is_replaced_unless_the_new_value_is_empty(string header, string value)
    {
        var actions = Always(
            new SetVariableAction("v", "first"), new SetVariableAction("v", $"%[hdr({header})]"), new AddHeaderAction("V", "%[var(v)]"));

        Assert.Equal($"V: {value}\r\n", Text(rules.Apply("/", "Host: h|A: 1", actions).Changes.Headers.All));
    }

    [Theory]
    [InlineData("A.test:80/%61?%62", true)]
    [InlineData("a.test/a?b", true)]
    [InlineData("a.test/a", false)]
    public void Variable_condition_matches_both_the_raw_and_the_normalized_value(string value, bool matches)
    {
        var deny = new HttpRule(new HttpCondition.Text(HttpSubject.Variable, "v", HttpMatch.Exact, [value], false), new DenyAction(403));

        var result = rules.Apply("/%61?%62", "Host: A.test:80", new HttpRule(null, new SetVariableAction("v", "%[host]%[uri]")), deny);

        Assert.Equal(matches, result.Response is not null);
    }

    [Theory]
    [InlineData("^(a)$", "Host: a.test\r\n")]
    [InlineData("^(h)$", "")]
    public void Replace_header_on_Host_uses_the_host_of_an_absolute_URL(string regex, string added)
    {
        var changes = rules.Apply("http://a/", "Host: h", Always(new ReplaceHeaderAction("Host", regex, @"\1.test"))).Changes;

        Assert.Equal((added, added.Length > 0, false), (Text(changes.Headers.All), changes.SetsHost, changes.Failed));
    }

    [Theory]
    [InlineData("Host", true, false, false)]
    [InlineData("X-Forwarded-Proto", false, true, false)]
    [InlineData("Date", false, false, true)]
    public void Rule_result_records_that_Host_Date_or_X_Forwarded_Proto_was_set_unless_a_later_rule_deletes_the_header(
        string name, bool host, bool protocol, bool date)
    {
        var set = rules.Apply("/", "Host: h", Always(new SetHeaderAction(name, "a"))).Changes;
        var deleted = rules.Apply("/", "Host: h", Always(new SetHeaderAction(name, "a"), new DeleteHeaderAction(name))).Changes;

        Assert.Equal((host, protocol, date), (set.SetsHost, set.SetsProtocol, set.SetsDate));
        Assert.False(deleted.SetsHost || deleted.SetsProtocol || deleted.SetsDate);
    }

    private static HttpRule[] Always(params HttpAction[] actions) => [.. actions.Select(action => new HttpRule(null, action))];

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);
}
