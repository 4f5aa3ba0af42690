using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>keepalived on host a and an engine on host b share a VIP with the same lines. Each owner must have the same tables.</summary>
public sealed partial class RoutesBesideKeepalivedTests
{
    private static readonly string[] Routes =
    [
        $"src {Vip} to 0.0.0.0/0 via 10.77.0.1 dev eth0", "192.0.2.0/24 dev eth0 scope link metric 5 mtu 1400",
        "198.51.100.0/24 via 192.0.2.1 table 700", "blackhole 203.0.113.0/24", "2001:db8:9::/64 via fe80::1 dev eth0 metric 3",
    ];

    private static readonly string[] Rules =
        [$"from {Vip}/32 table 700", "to 192.0.2.0/24 fwmark 0x10/0xff iif eth0 priority 900 prohibit", "from 2001:db8:9::/64 table 8"];

    [Fact]
    public void Routes_and_rules_match_through_a_failover_a_deletion_and_a_reload()
    {
        Keepalived.Require();
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        string[] both = ["a", "b"];
        Array.ForEach(both, host => Ip(host, "route add default via 10.77.0.1"));
        var untouched = ReadTables("b");
        using var keepalived = LabKeepalived.Start("a", 3, BuildInstance(Routes, Rules));
        var original = AwaitComplete("a", Routes.Length + Rules.Length);
        AssertDeletedReturn("a", original);

        using var engine = On("b").Open(100, BuildSettings(Routes, Rules));
        engine.AwaitState(VipState.Backup);
        Assert.Equal(untouched, ReadTables("b"));
        engine.Open(200, BuildSettings(Routes, Rules));
        AwaitTables("b", original);
        AwaitTables("a", untouched);

        AssertDeletedReturn("b", original);
        // keepalived 2.2.7 does not restore this one.
        Ip("b", "route delete 198.51.100.0/24 table 700");
        AwaitTables("b", original);
        Ip("b", $"address delete {Vip}/32 dev eth0");
        AwaitTables("b", original);

        string[] routes = [.. Routes[..^2], "203.0.113.0/25 via 10.77.0.2"], rules = [.. Rules[..1], "from all table 9 priority 800"];
        var transitions = engine.Transitions.Count(each => each.From != each.To);
        engine.Open(200, BuildSettings(routes, rules));
        var reloaded = AwaitComplete("b", routes.Length + rules.Length);
        Assert.Equal(transitions, engine.Transitions.Count(each => each.From != each.To));

        engine.Engine.Close("web", "test");
        AwaitTables("b", untouched);
        AwaitTables("a", original);
        LabKeepalived.Reload("a", 3, BuildInstance(routes, rules));
        AwaitTables("a", reloaded, inAnyOrder: true);

        string AwaitComplete(string host, int added)
        {
            var lines = untouched.Split('\n').Length + added;
            Await(() => ReadTables(host).Split('\n').Length == lines, () => $"{added} further entries in {ReadTables(host)}");
            return ReadTables(host);
        }
    }

    [Fact]
    public void Ipv6_route_regains_its_source_with_the_address()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        var route = VipRoute.ParseWords($"2001:db8:9::/64 via fe80::1 dev eth0 src {VipV6}");
        using var engine = On("a").Open(200, DualStackSettings() with { Routes = [route] });
        AwaitSource();

        Ip("a", $"address delete {VipV6}/64 dev eth0");

        AwaitSource();

        static void AwaitSource() => Await(() => ReadTables("a").Contains($"src {VipV6}", StringComparison.Ordinal), () => ReadTables("a"));
    }

    private static string Ip(string host, string words) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. words.Split(' ')]);

    // One at a time, because keepalived gives the VIP up for each, and then adds everything again.
    private static void AssertDeletedReturn(string host, string tables)
    {
        foreach (var words in new[] { "-6 route delete 2001:db8:9::/64", "rule delete pref 900" })
        {
            Ip(host, words);
            AwaitTables(host, tables);
        }
    }

    private static string ReadTables(string host) => Difference().Replace(
        Ip(host, "-4 route show table all") + Ip(host, "-6 route show table all") + Ip(host, "-4 rule") + Ip(host, "-6 rule"), "");

    private static void AwaitTables(string host, string expected, bool inAnyOrder = false)
    {
        Await(() => ToLines(ReadTables(host)).SequenceEqual(ToLines(expected)), () => $"on {host}:\n{expected}seen:\n{ReadTables(host)}");

        IEnumerable<string> ToLines(string text) => inAnyOrder ? text.Split('\n').Order(StringComparer.Ordinal) : text.Split('\n');
    }

    private static VipSettings BuildSettings(string[] routes, string[] rules) => Settings() with
    {
        Routes = [.. routes.Select(VipRoute.ParseWords)],
        Rules = VipRule.AssignPriorities(rules.Select(VipRule.ParseWords)),
    };

    private static string BuildInstance(string[] routes, string[] rules) => $$"""
        virtual_router_id 51
        priority 150
        advert_int 1
        virtual_ipaddress {
            {{Vip}}/32
        }
        virtual_routes {
            {{string.Join('\n', routes)}}
        }
        virtual_rules {
            {{string.Join('\n', rules)}}
        }
        """;

    // The kernel's own routes name each host's addresses, and each program has its own protocol.
    [GeneratedRegex(@"^.* proto kernel .*\n| proto (keepalived|18|112)\b| +$", RegexOptions.Multiline)]
    private static partial Regex Difference();
}
