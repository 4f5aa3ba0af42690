using System.Net;
using HaActors.Net.Traffic;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Long lists of host rules and of values are looked up by hash. The result must be that of comparing one by one.</summary>
public sealed class HostRuleTests : ConfiguredProxyTest
{
    private static readonly string[] Conditions =
    [
        "{ host a.test }", "{ host B.Test. }", "{ host a.test:8080 }", "{ host *.a.test }", "{ host c.test *.c.test }",
        "{ host-end .test }", "{ host-end a.test }", "{ host-beg a. }", "{ host-reg ^b }", "{ host [::1] }",
        "{ hdr(host) a.test }", "{ hdr(Host) -i B.TEST:80 }", "{ hdr-end(host) .A.test }", "{ fhdr(host) a.test,b.test }",
        "{ hdr(host),field(1,.) a }", "{ hdr(x-host) a.test }", "{ hdr(host) %61.test }",
        "{ host a.test } { path /x }", "{ path /x } { host b.test }", "{ host a.test } or { host b.test }",
        "{ host a.test } or { path /x }", "!{ host a.test }", "{ host *.test } !{ host b.test }",
    ];

    private static readonly string[] Hosts =
    [
        "a.test", "A.TEST", "a.test.", "a.test:80", "a.test:8080", "A.test.:08080", "%61.test", "b.test", "B.TEST:80", "c.test", "x.c.test",
        "x.y.a.test:1", "x.A.test", "xa.test", ".a.test", "a.test.other", "a.test,b.test", "other", "[::1]:80", "test",
    ];

    [Theory]
    [InlineData("")]
    [InlineData("host-matching = raw")]
    [InlineData("rules-see-changes = true")]
    public void Rules_indexed_by_host_give_the_same_result_as_sequential_evaluation(string keys)
    {
        var random = new Random(1);
        for (var round = 0; round < 5; round++)
        {
            // Rules for other hosts make the runs long enough to be indexed.
            var rules = Conditions.Concat(Enumerable.Range(0, 60).Select(i => $"{{ host other{i}.example }}"))
                .Select((condition, i) => (Action: ActionOf(i, random), Condition: condition))
                .OrderBy(_ => random.Next())
                .ToArray();

            Configure(Rules([.. rules.Select(rule => $"{rule.Action} if {rule.Condition}")]) + keys);
            var indexed = TraceAll();
            // No request has this path, but with this alternative a rule no longer requires a host.
            Configure(Rules([.. rules.Select(rule => $"{rule.Action} if {rule.Condition} or {{ path /never }}")]) + keys);

            Assert.Equal(TraceAll(), indexed);
            Assert.Contains(indexed, trace => trace.Contains("add-header", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("site0.test", 403)]
    [InlineData("SITE500.test.:80", 403)]
    [InlineData("www.site999.test", 403)]
    [InlineData("site1000.test", 200)]
    public async Task Each_of_many_host_rules_applies_only_to_its_hosts(string host, int status)
    {
        Configure(Rules([.. Enumerable.Range(0, 1000).Select(i => $"deny if {{ host site{i}.test *.site{i}.test }}")]));

        Assert.Equal(status, await StatusAsync("/", $"Host: {host}"));
    }

    [Theory]
    [InlineData("", "value7", 403)]
    [InlineData("", "VALUE7", 200)]
    [InlineData("-i", "VALUE7", 403)]
    [InlineData("-i", "value20", 200)]
    [InlineData("-i", "value", 200)]
    public async Task Condition_with_a_long_list_of_exact_values_matches_only_those_values(string flag, string value, int status)
    {
        Configure(Rules($"deny if {{ hdr(X-Key) {flag} {string.Join(' ', Enumerable.Range(0, 20).Select(i => $"value{i}"))} }}"));

        Assert.Equal(status, await StatusAsync("/", $"X-Key: {value}"));
    }

    private static string ActionOf(int number, Random random) => random.Next(16) switch
    {
        0 => "set-header Host b.test",
        1 => "set-header Host x.c.test",
        2 => "use-backend app",
        _ => $"add-header X-Rule{number} 1",
    };

    /// <summary>Returns the actions that apply to each host, sent in the Host header and in an absolute target.</summary>
    private string[] TraceAll() =>
    [
        .. from host in Hosts
           from head in new[] { $"/ HTTP/1.1\r\nHost: {host}", $"http://{host}/x HTTP/1.1\r\nHost: a.test" }
           let steps = Plane.TraceRoute(new RouteQuery("www", IPAddress.Loopback, Endpoint, "", $"GET {head}\r\n\r\n"))
           select $"{head}: {string.Join("; ", steps.Select(step => step.Text.Split(" if ")[0]))}",
    ];
}
