using System.CommandLine;
using System.Runtime.CompilerServices;
using HaActors.Config;
using HaActors.Config.Reference;
using HaActors.Config.Syntax;
using HaActors.Host.Admin.Management;
using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Contract;

/// <summary>
/// A node still offers every external name of the previous release: configuration keys, commands, switches, routes, JSON keys, metrics,
/// labels and the names that sites generate. The list was recorded from that release with the configuration beside it, so no line may be
/// changed or removed. See docs/contributing/releases.md.
/// </summary>
public sealed class ReleaseContractTests
{
    private const string Release = "0.13";

    /// <summary>Parts of the names that have ended. An entry counts only if CHANGELOG.md names it under a later release.</summary>
    private static readonly string[] Ended = [];

    private static readonly string[] KindsOfARunningNode = ["route", "metric", "label", "json", "api", "generated"];

    /// <summary>The release whose list is written instead of checked.</summary>
    private static readonly string? Recorded = Environment.GetEnvironmentVariable("HA_RECORD_CONTRACT");

    [Fact]
    [Trait("Tier", "Gate")]
    public void Every_released_key_command_and_switch_still_exists() =>
        AssertOffered(ReadContract(Release).Where(line => !KindsOfARunningNode.Contains(KindOf(line))), ListDeclaredNames());

    [Fact]
    [Trait("Tier", "Gate")]
    public void Running_node_shows_every_released_route_JSON_key_metric_and_generated_name() => CheckRunningNode(Release);

    /// <summary>The backup is that of a node whose files were all in /srv. Its keys were made for this test.</summary>
    [Theory]
    [InlineData("0.3")]
    [InlineData("0.4")]
    [InlineData("0.5")]
    [InlineData("0.6")]
    [InlineData("0.7")]
    [InlineData("0.8")]
    [InlineData("0.9")]
    [InlineData("0.10")]
    [InlineData("0.11")]
    [InlineData("0.12")]
    [InlineData("0.13")]
    [Trait("Tier", "Gate")]
    public void Backup_of_a_release_is_restored_with_its_revision(string release)
    {
        using var hosts = LabFixture.Hosts(("a", "10.93.0.11/24"));

        // "ip netns exec" gives the command its own mount namespace.
        var (status, output, error) = Programs.RunIn("a", "sh", "-ec", $"""
            mount -t tmpfs empty /srv
            export STATE_DIRECTORY=/srv/state
            {Programs.Find("haactors")} restore {PathOf($"backup-{release}.tar.gz")}
            {Programs.Find("haactors")} check --config /srv/haactors/node.conf
            cat /srv/state/bans /srv/state/intent.json $(find /srv/state/acme* -type f)
            """);

        Assert.True(status == 0, output + error);
        Assert.All(["revision 2", "192.0.2.0/28", "app/s3", "BEGIN CERTIFICATE"], text => Assert.Contains(text, output));
    }

    private static void CheckRunningNode(string release)
    {
        using var node = new ContractNode();
        node.Start(File.ReadAllText(PathOf($"release-{release}.conf")));
        if (release == Recorded)
            Record(release, node);

        foreach (var released in ReadContract(release).GroupBy(KindOf).Where(lines => KindsOfARunningNode.Contains(lines.Key)))
        {
            // Only the missing names are looked for again.
            var missing = released.ToList();
            var isComplete = Poll.TryUntil(
                () => (missing = [.. missing.Except(Read(node, released.Key, missing))]).Count == 0, LabFixture.ResponseTimeout);
            if (!isComplete)
                AssertOffered(missing, Read(node, released.Key, missing));
        }
    }

    private static void Record(string release, ContractNode node)
    {
        // Some tables and series fill only with the second report.
        Thread.Sleep(TimeSpan.FromSeconds(15));
        string[] routes =
        [
            "/", "/alive", "/tables", "/metrics", "/haproxy", "/;csv", "/stats;csv", "/plan.json",
            .. Palettes.All.Select(command => $"/{command.Palette}.json"),
        ];
        var tables = Palettes.All.Where(command => command.Level < PbmLevel.Admin
            && command.Arguments.Any(argument => argument.Name == "output")
            && !command.Arguments.Any(argument => argument.IsRequired));
        string[] wanted = [.. routes.Select(route => $"route {route}"), .. tables.Select(command => $"json {command} KEY")];
        var shown = KindsOfARunningNode.SelectMany(kind => Read(node, kind, wanted.Where(line => KindOf(line) == kind)));
        File.WriteAllLines(PathOf($"release-{release}.txt"), ListDeclaredNames().Concat(shown).Distinct().Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> Read(ContractNode node, string kind, IEnumerable<string> released) =>
        node.ReadNames(kind, released.Select(line => line.Split(' ', 2)[1])).Select(name => $"{kind} {name}");

    private static void AssertOffered(IEnumerable<string> released, IEnumerable<string> offered)
    {
        Assert.NotEmpty(released);
        var missing = released.Except(offered).ToList();
        Assert.True(missing.Count == 0, $"no longer offered:\n{string.Join('\n', missing)}");
    }

    private static IEnumerable<string> ListDeclaredNames() =>
    [
        .. ListKeys(ReferenceConf.Tree).Concat(KeyReference.All.Select(entry => entry.Path)).Select(key => $"key {key}"),
        .. Palettes.All.SelectMany(command => command.Arguments.SelectMany(argument => argument.Switches)
            .Select(name => $"command {command} {name}")
            .Append($"command {command}")),
        .. CommandCatalog.Silent.CreateRoot().Subcommands.SelectMany(command => ListOptions(command)
            .Select(name => $"program {command.Name} {name}")
            .Append($"program {command.Name}")),
        .. ListOptions(ParsedLine.Parse(["node", "--config", "node.conf"], TextWriter.Null, TextWriter.Null).Command)
            .Select(name => $"program node {name}"),
    ];

    private static IEnumerable<string> ListOptions(Command command) =>
        command.Options.SelectMany(option => option.Aliases.Append(option.Name));

    private static IEnumerable<string> ListKeys(ConfigValue value) =>
        value is ConfigObject block ? block.Fields.SelectMany(field => ListKeys(field.Value)).Append(block.Path) : [value.Path];

    private static string KindOf(string line) => line.Split(' ')[0];

    private static string[] ReadContract(string release)
    {
        var steps = File.ReadAllText(PathOf("../../../CHANGELOG.md")).Split($"\n## {release}.0")[0];
        var ended = Array.FindAll(Ended, steps.Contains);
        return [.. File.ReadAllLines(PathOf($"release-{release}.txt")).Where(line => !ended.Any(line.Contains))];
    }

    private static string PathOf(string file, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, file);
}
