using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Lab.Network;
using HaActors.Net.Link.Routing;
using HaActors.Net.Model.Vips;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>Generated rules that overlap, and differ in few words.</summary>
public sealed partial class RulesBesideKeepalivedTests
{
    private static readonly string[] Families = ["-4", "-6"];

    /// <summary>keepalived on host a and the imported file on host b each get the VIPs in every order, and lose them again.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    [InlineData(5, 3)]
    public void Imported_rules_match_those_of_keepalived_in_every_order_of_arrival(int seed, int count)
    {
        Keepalived.Require();
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        LabNetwork.SetPartitioned(["a"], apart: true);
        var random = new Random(seed);
        var ids = Enumerable.Range(1, count).ToList();
        var rules = ids.ToDictionary(id => id, id => Enumerable.Range(0, random.Next(1, 5))
            .Select(index => GenerateRule(random) + Pick(random, "", "", $" priority {(100 * index) + id}")).ToList());
        ids.ForEach(id => File.WriteAllText(PathOf($"{id}.fault"), "1"));
        var file = PathOf("rules.conf");
        File.WriteAllText(file, "global_defs {\nvrrp_version 3\n}\n" + string.Concat(ids.Select(id => BuildInstance(id, rules[id]))));
        var vips = Import(file);
        var untouched = ReadRules("b").Length;
        using var keepalived = LabRouter.Start("a", "keepalived", "-nlP", "-f", file, "-p", PathOf("1.pid"), "-r", PathOf("2.pid"));
        using var engine = On("b");
        List<int> owned = [];

        foreach (var order in Permute(ids))
        {
            order.ForEach(id => SetOwned(id, isOwned: true));
            order.OrderBy(_ => random.Next()).ToList().ForEach(id => SetOwned(id, isOwned: false));
        }

        void SetOwned(int id, bool isOwned)
        {
            File.WriteAllText(PathOf($"{id}.fault"), isOwned ? "0" : "1");
            if (isOwned)
                engine.Open(200, vips[id - 1]);
            else
                engine.Engine.Close(vips[id - 1].Name, "test");
            owned = isOwned ? [.. owned, id] : owned.FindAll(other => other != id);
            var lines = untouched + owned.Sum(each => rules[each].Count);
            Await(
                () => ReadRules("b").Length == lines && ReadRules("a").SequenceEqual(ReadRules("b")),
                () => $"VIPs {string.Join(' ', owned)}:\n{string.Join('\n', [.. ReadRules("a"), "but:", .. ReadRules("b")])}");
        }
    }

    /// <summary>keepalived loses such rules, so a list is the control.</summary>
    [Fact]
    public void Rules_of_one_priority_are_added_and_removed_one_by_one_and_keep_their_order()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        var random = new Random(1);
        KernelRouting? opened = null;
        NamespaceThread.Start("b", () => opened = new KernelRouting()).Join();
        using var kernel = opened!;
        List<VipRule> wanted = [];
        // Each host has a rule of its own, which is like many of the generated ones.
        Ip("b", "rule add from 10.1.0.0/16 priority 9 table 7");
        Ip("a", "rule add from 10.1.0.0/16 priority 9 table 7");

        for (var step = 0; step < 80; step++)
        {
            var adds = wanted.Count < 4 || random.Next(5) < 3;
            var rule = adds ? VipRule.ParseWords($"{GenerateRule(random)} priority 9") : wanted[random.Next(wanted.Count)];
            kernel.Refresh();
            if (adds)
                Assert.Equal(new RoutingResult(IsAdded: !wanted.Contains(rule)), kernel.Add(rule));
            else
                kernel.Remove(rule);
            wanted = adds ? [.. wanted.Union([rule])] : wanted.FindAll(other => other != rule);

            var own = ReadRules("b").ToList();
            ReadRules("a").ToList().ForEach(line => Assert.True(own.Remove(line), line));
            Assert.Equal(wanted.OrderBy(each => each.IsV6), own.Select(line => VipRule.ParseWords($"{line.Split('\t')[1]} priority 9")));
        }
    }

    private static string Pick(Random random, params string[] choices) => choices[random.Next(choices.Length)];

    private static string GenerateRule(Random random)
    {
        var addresses = Pick(
            random, "from all", "from 10.1.0.0/16", "from 10.1.2.3", "to 203.0.113.0/24", "from 10.1.2.3 to 203.0.113.0/24",
            "from 2001:db8:1::/48", "from 2001:db8:1::/48 to 2001:db8:2::/48", "to 2001:db8:2::/48");
        var selector = Pick(random, "", "", "", "", " fwmark 0x10/0xff", " iif eth0");
        return $"{Pick(random, "", "", "", "not ")}{addresses}{selector} {Pick(random, "table 7", "table 7", "table 7", "table 8")}";
    }

    private static IEnumerable<List<int>> Permute(List<int> items) => items.Count == 0
        ? [[]]
        : items.SelectMany(first => Permute(items.FindAll(other => other != first)), (first, rest) => rest.Prepend(first).ToList());

    private static string PathOf(string name) => Path.Combine(LabNetwork.StateFolder, name);

    // A file that contains 1 keeps the instance in the state FAULT.
    private static string BuildInstance(int id, List<string> rules) => $$"""
        track_file fault{{id}} {
            file {{PathOf($"{id}.fault")}}
        }
        vrrp_instance v{{id}} {
            interface eth0
            virtual_router_id {{id}}
            advert_int 0.05
            track_file {
                fault{{id}} weight 0
            }
            virtual_ipaddress {
                10.77.0.{{100 + id}}/24
            }
            virtual_rules {
                {{string.Join('\n', rules)}}
            }
        }

        """;

    private static List<VipSettings> Import(string file)
    {
        var (_, text, errors) = Programs.RunIn("b", Programs.Find("haactors"), "import", "--home", "b", "--keepalived", file);
        File.WriteAllText(PathOf("imported.conf"), $"{text}\nha.node.address = 10.77.0.12");
        var read = new HaConfigReader(Interfaces.None, "b").ReadFile(PathOf("imported.conf"), revision: 1);
        Assert.True(read.Settings is not null, $"{errors}{string.Join('\n', read.Errors)}");
        return [.. read.Settings.Services.Vips.Select(vip => vip with { Track = [], ListensFirst = false })];
    }

    private static string Ip(string host, string words) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. words.Split(' ')]);

    /// <summary>Each line begins with the option of its family.</summary>
    private static string[] ReadRules(string host) =>
    [
        .. from family in Families
           from line in Protocol().Replace(Ip(host, $"{family} rule"), "").Split('\n', StringSplitOptions.RemoveEmptyEntries)
           select $"{family} {line}",
    ];

    [GeneratedRegex(@" proto (keepalived|18|112)\b *| +$", RegexOptions.Multiline)]
    private static partial Regex Protocol();
}
