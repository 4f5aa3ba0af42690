using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using HaActors.Config.Reference;
using HaActors.Config.Syntax;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Defaults;

/// <summary>
/// Pins the defaults of each release: those of reference.conf, the keys that sites and services generate, and their
/// <see cref="ResolvedSettings"/>. A default may change only if a later release's part of the changelog names its key.
/// A record is deleted when upgrades no longer start from its release.
/// </summary>
public sealed class ReleasedDefaultsTests
{
    private const string Separator = " = ";

    [Theory]
    [InlineData("0.13")]
    public void Default_changes_only_with_an_upgrade_step(string release)
    {
        var record = PathOf($"{release}.txt");
        var current = ListDefaults();
        if (Environment.GetEnvironmentVariable("HA_RECORD_DEFAULTS") == release)
            File.WriteAllLines(record, current);
        var changelog = File.ReadAllText(PathOf("../../../CHANGELOG.md"));
        var laterReleases = changelog.Split($"\n## {release}.0")[0];

        var changes = FindUnannounced(File.ReadAllLines(record), current, laterReleases);

        Assert.True(changes.Count == 0, $"Name these keys in the upgrade steps of CHANGELOG.md:\n{string.Join('\n', changes)}");
    }

    [Theory]
    [InlineData("ha.a.rise = 2", "", true)]
    [InlineData("ha.a.rise = 3", "", false)]
    [InlineData("ha.a.rise = 3", "Costs rise. Set `fast-rise`.", false)]
    [InlineData("ha.a.rise = 3", "Set `check.rise = 2` to keep it.", true)]
    [InlineData("ha.a.rise = 2|ha.a.new = 1", "", true)]
    [InlineData("ha.a.rise = 2|generated ha.b.fall = 1", "", false)]
    [InlineData("ha.a.rise = 2|resolved ha.b.http.folder.new = False", "", true)]
    [InlineData("ha.a.rise = 2|resolved ha.b.http.folder.new = True", "", false)]
    [InlineData("ha.a.rise = 2|resolved ha.b.http.route.new-count = 0", "", true)]
    [InlineData("ha.a.rise = 2|resolved ha.b.http.route.new-count = 1", "", false)]
    public void Change_counts_as_announced_only_if_its_key_is_named(string current, string steps, bool isAccepted) =>
        Assert.Equal(isAccepted, FindUnannounced(["ha.a.rise = 2"], current.Split('|'), steps).Count == 0);

    // A new key of reference.conf changes nothing. Nor does a new switch of a folder, route or TLS that is off, or a count of zero; the
    // records have all their earlier ones, because the plain backend has none of them. Any other new line overrides a default.
    private static List<string> FindUnannounced(string[] recorded, string[] current, string steps)
    {
        var added = current.Except(recorded).Where(line => !line.StartsWith("ha.", StringComparison.Ordinal))
            .Where(line => !Regex.IsMatch(line, @"^resolved \S+\.(http\.folder|http\.route|tls)\.([\w-]+ = False|[\w-]+-count = 0)$"));
        var changes = recorded.Except(current).Select(line => $"- {line}").Concat(added.Select(line => $"+ {line}"));
        return [.. changes.Where(line => !Regex.IsMatch(steps, $@"`([\w-]+\.)*{Regex.Escape(KeyOf(line))}(`| =)"))];

        static string KeyOf(string line) => line.Split(Separator)[0].Split('.')[^1];
    }

    private static string[] ListDefaults()
    {
        var read = TestConfig.File(PathOf("sample.conf"));
        Assert.Empty(read.Errors);
        var expanded = read.Expanded!.Value;
        List<string> lines =
        [
            .. KeyReference.All.Where(entry => entry.Default is not null).Select(entry => entry.Path + Separator + entry.Default),
            .. Flatten("generated ha.frontends", expanded.Find(["ha", "frontends"])!),
            .. Flatten("generated ha.backends", expanded.Find(["ha", "backends"])!),
        ];
        var services = read.Settings!.Services;
        lines.Add($"resolved ha.vips.web.advert-interval = {services.Vips[0].AdvertInterval}");
        lines.AddRange(ResolvedSettings.ListDifferences("ha.frontends", services.Frontends.ToDictionary(each => each.Name)));
        lines.AddRange(ResolvedSettings.ListDifferences("ha.backends", services.Backends.ToDictionary(each => each.Name)));
        return [.. lines.Select(line => line.ReplaceLineEndings(" ")).Order(StringComparer.Ordinal)];
    }

    private static IEnumerable<string> Flatten(string path, ConfigValue value) => value is ConfigObject { Fields.IsEmpty: false } block
        ? block.Fields.SelectMany(field => Flatten($"{path}.{field.Key}", field.Value))
        : [path + Separator + Format(value)];

    private static string Format(ConfigValue value) => value switch
    {
        ConfigScalar scalar => HoconText.Quote(scalar.Text),
        ConfigList list => $"[{string.Join(", ", list.Items.Select(Format))}]",
        _ => $"{{{string.Join(", ", ((ConfigObject)value).Fields.SelectMany(field => Flatten(field.Key, field.Value)))}}}",
    };

    private static string PathOf(string file, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, file);
}
