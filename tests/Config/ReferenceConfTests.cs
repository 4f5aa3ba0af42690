using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

public sealed partial class ReferenceConfTests
{
    /// <summary>A configuration with one entry of each kind, so that every key is read.</summary>
    private static readonly ConfigResult Everything = TestConfig.Text(TestConfig.Node + TestConfig.App + """
        ha.vips.web { id = 1, addresses = ["10.77.0.101/24"] }
        ha.track.uplink { type = interface, interface = eth1 }
        ha.frontends.www { bind = "*:80", backend = app }
        ha.backends.app.check { }
        """);

    [Fact]
    public void Every_key_in_reference_conf_is_used_by_the_configuration_reader()
    {
        Assert.Empty(Leaves(ReferenceConf.Tree).Except(Everything.Keys));
    }

    [Fact]
    public void Every_supported_key_has_a_default_or_a_comment_in_reference_conf()
    {
        var known = Leaves(ReferenceConf.Tree).Concat(Blocks(ReferenceConf.Tree)).Select(LastKey)
            .Concat(Explained().Matches(ReferenceConf.Text).Select(m => m.Groups[1].Value))
            .Append("akka")
            .ToHashSet();
        Assert.DoesNotContain(Everything.Keys, k => !known.Contains(LastKey(k)));
    }

    [Fact]
    public void Every_default_has_a_comment_above_it()
    {
        var lines = ReferenceConf.Text.Split('\n');
        var bare = lines.Where((line, i) => Assignment().IsMatch(line) && !lines[i - 1].TrimStart().StartsWith('#'));
        Assert.Empty(bare);
    }

    [Fact]
    public void Empty_configuration_reports_only_that_it_is_empty()
    {
        Assert.Equal("ha", TestConfig.ReadSingleError("").Path);
    }

    private static string LastKey(string path) => path[(path.LastIndexOf('.') + 1)..];

    private static IEnumerable<string> Leaves(ConfigObject block) => block.Fields.SelectMany(
        f => f.Value is ConfigObject inner ? Leaves(inner) : [f.Value.Path]);

    private static IEnumerable<string> Blocks(ConfigObject block) => block.Fields.SelectMany(
        f => f.Value is ConfigObject inner ? Blocks(inner).Append(inner.Path) : []);

    [GeneratedRegex(@"^\s*#\s+(?:\w+\.)*([a-z-]+) \((?:required|optional)\):", RegexOptions.Multiline)]
    private static partial Regex Explained();

    [GeneratedRegex("^ +[a-z-]+ = ")]
    private static partial Regex Assignment();
}
