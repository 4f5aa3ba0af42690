using System.Text.Json;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Host.Admin.Management;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Contract;

/// <summary>
/// A node still offers every external name of release 0.1 (commit b1aa2cb6): configuration keys, commands, switches, JSON keys, routes,
/// metrics and labels. The list was recorded from a node of that release with the settings below, so no line may be changed or removed.
/// </summary>
public sealed partial class ReleaseContractTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";

    private const string Settings = $$"""
        ha {
          cluster { name = lab, seeds = ["{{Address}}:4053"] }
          track.link { type = interface, interface = eth0 }
          vips.web { id = 51, addresses = ["10.77.0.101/24"], track = [link] }
          frontends.www { bind = ["*:80"], mode = http, backend = app, limits.rate { over = "src conn-rate 9999/1h", then = log } }
          backends.app { check.inter = 200ms, servers.s1.address = "127.0.0.1:9000" }
        }

        """;

    private static readonly ILookup<string, string> Released = File
        .ReadLines(Path.Combine(AppContext.BaseDirectory, "Contract", "release-0.1.txt"))
        .Select(line => line.Split(' ', 2))
        .ToLookup(words => words[0], words => words[1]);

    [Fact]
    public void Every_previously_released_configuration_key_still_exists() => AssertOffered("key", Keys(ReferenceConf.Tree));

    [Fact]
    public void Every_previously_released_command_and_switch_still_exists() => AssertOffered(
        "command",
        Palettes.All.SelectMany(command =>
            command.Arguments.SelectMany(argument => argument.Switches).Select(name => $"{command} {name}").Append($"{command}")));

    [SkippableFact]
    public void Running_node_exposes_every_previously_released_API_route_JSON_key_metric_and_label()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start(Settings, node);
        var timeout = TimeSpan.FromSeconds(120);
        LabFixture.Until(() => Get("/alive", "10.77.0.101").Length > 0, timeout, "the VIP serves requests");
        LabFixture.Until(() => node.Pbm("ban", "add", "-network", "192.0.2.1").Status == 0, timeout, "a ban is added");

        // A table or series appears only after the node's first report on it.
        void AwaitOffered(string kind, Func<IEnumerable<string>> offered)
        {
            if (!SpinWait.SpinUntil(() => !Released[kind].Except(offered()).Any(), LabFixture.ResponseTimeout) || !Released[kind].Any())
                AssertOffered(kind, offered());
        }

        AwaitOffered("route", () => Released["route"].Where(route => Get(route).Length > 0));
        AwaitOffered("metric", () => MetricType().Matches(Get("/metrics")).Select(match => match.Groups[1].Value));
        AwaitOffered("label", () =>
            from line in Get("/metrics").Split('\n')
            from label in LabelName().Matches(line)
            select $"{line.Split('{')[0]} {label.Groups[1].Value}");
        AwaitOffered("json", () =>
            from command in Released["json"].Select(line => line[..line.LastIndexOf(' ')]).Distinct()
            from row in JsonElement.Parse(node.Pbm([.. command.Split(' '), "-o", "json"]).Output).EnumerateArray()
            from key in row.EnumerateObject()
            select $"{command} {key.Name}");
    }

    private static void AssertOffered(string kind, IEnumerable<string> offered)
    {
        Assert.NotEmpty(Released[kind]);
        Assert.Empty(Released[kind].Except(offered));
    }

    private static IEnumerable<string> Keys(ConfigValue value) =>
        value is ConfigObject block ? block.Fields.SelectMany(field => Keys(field.Value)).Append(block.Path) : [value.Path];

    private static string Get(string path, string server = "127.0.0.1:9000") =>
        Programs.RunIn(Host, "curl", "--noproxy", "*", "--silent", "--fail", "--max-time", "20", $"http://{server}{path}").Output;

    [GeneratedRegex("^# TYPE (.+)$", RegexOptions.Multiline)]
    private static partial Regex MetricType();

    [GeneratedRegex("""[{,](\w+)=\x22""")]
    private static partial Regex LabelName();
}
