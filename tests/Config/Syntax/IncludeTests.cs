using HaActors.Config.Syntax;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Syntax;

public sealed class IncludeTests : IDisposable
{
    private const string Site = "ha.frontends.www { bind = \"*:80\", mode = http }\n";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("{ \"ha\": { \"node\": { \"weight\": 7 } } }", "include \"part\"")]
    [InlineData("{\n\"node\"\n:\n{\n\"weight\":\n7\n}\n}", "ha\n{\ninclude required( file(\"part\") )\n}")]
    [InlineData("weight = 7, weight = ${weight}", "ha.node { include \"part\", name = h1 }")]
    [InlineData("site.weight = 7", "ha.node.weight = ${site.weight}\ninclude \"part\"")]
    [InlineData("", "ha.node { include \"part\", include \"none*\", weight = 7 }")]
    public void Forms_of_the_specification_are_accepted(string part, string main)
    {
        _files.Write("part", part);

        Assert.Empty(Read(main).Errors);
        Assert.Equal(7, Read(main).Settings!.Services.Node.Weight);
    }

    [Fact]
    public void Unused_variable_is_an_unknown_key() => Assert.Equal("site", Assert.Single(Read("site = 1 # ${site}").Errors).Path);

    [Theory]
    [InlineData("ha.node { include \"part*\"")]
    [InlineData("ha.node { include \"part\" }")]
    public void Extra_brace_in_an_included_file_is_an_error_at_its_line(string main)
    {
        _files.Write("part", "weight = 7\n}");

        Assert.EndsWith("part:2", Assert.Single(Read(main).Errors).Source);
    }

    [Fact]
    public void Braces_may_balance_only_across_files_as_in_release_0_2()
    {
        var header = _files.Write("header", "ha.backends.app {\nservers = [\"a:80\"]\nretries = 1");
        _files.Write("footer", "}");

        var result = Read("include \"header\", retries = 2\ninclude \"footer\"");

        Assert.Equal(2, result.Settings!.Services.Backends.Single().Balancing.Retries);
        Assert.Contains(header, result.Own!.Files);
        Assert.EndsWith("header:2", result.Written.Single(value => value.Value == "a:80").Source);
    }

    [Theory]
    [InlineData("sites/*.conf")]
    [InlineData("s*/?.conf")]
    public void Wildcard_reads_visible_files_in_name_order(string pattern)
    {
        foreach (var name in new[] { "c.conf", "a.conf", "b.conf", ".d.conf", "e.conf~" })
            _files.Write($"sites/{name}", $"ha.list += \"{name[0]}\"");

        Assert.Equal("a b c", ReadList($"include \"{pattern}\"", "ha.list"));
    }

    [Theory]
    [InlineData("\"stes/*.conf\"", "no such folder")]
    [InlineData("required(\"*.json\")", "no file matches")]
    [InlineData("\"*.conf\"", "circular")]
    public void Mistaken_wildcard_is_an_error(string target, string rule) =>
        Assert.Contains(rule, Assert.Single(Read($"include {target}").Errors).Rule);

    [Fact]
    public void Error_in_an_appended_item_names_the_file_that_appends_it()
    {
        _files.Write("sites/a.conf", "\nha.frontends.www.rules += dney");
        _files.Write("sites/b.conf", "ha.frontends.www.rules += allow");

        Assert.EndsWith("a.conf:2", Assert.Single(Read(Site + "include \"sites/*\"").Errors).Source);
    }

    [Theory]
    [InlineData("www.rules += b", "a b")]
    [InlineData("www { rules += b, rules += c }", "a b c")]
    [InlineData("www.rules = ${?ha.frontends.www.rules} [b]", "a b")]
    [InlineData("www.rules += b, www.rules = [c] ${ha.frontends.www.rules}", "c a b")]
    [InlineData("www.rules = [], www.rules += b", "b")]
    [InlineData("www.rules = [c], www = null, www.rules += b", "a b")]
    [InlineData("one.rules = [c], www = ${ha.frontends.one} { rules += b }", "c b")]
    [InlineData("one.rules += c, www = ${ha.frontends.one}, www.rules += b", "a c b")]
    [InlineData("one.mode = http, www = ${ha.frontends.one} { rules += b }", "a b")]
    public void Append_extends_the_value_that_the_key_would_otherwise_have(string frontends, string expected) =>
        Assert.Equal(expected, ReadList($"ha.frontends {{ {frontends} }}\nha.frontend-defaults.rules = [a]", "ha.frontends.www.rules"));

    [Fact]
    public void Append_extends_each_level_of_defaults() => Assert.Equal("NOERROR a b c", ReadList(
        "ha.check-defaults.expect-rcode += a\nha.backends.x { check.expect-rcode += b, servers.s.check.expect-rcode += c }",
        "ha.backends.x.servers.s.check.expect-rcode"));

    [Theory]
    [InlineData("ha.list += a\n")]
    [InlineData("ha.list = ${?ha.list} [a]\n")]
    public void Thousands_of_appends_are_accepted(string line) =>
        Assert.Equal(3000, ReadList(string.Concat(Enumerable.Repeat(line, 3000)), "ha.list").Split(' ').Length);

    [Theory]
    [InlineData("= [10.0.0.1]", "= [10.0.0.2]", 1)]
    [InlineData("= 10.0.0.1", "= 10.0.0.2", 1)]
    [InlineData("+= 10.0.0.1", "= null", 1)]
    [InlineData("= [10.0.0.1]", "+= 10.0.0.2", 0)]
    [InlineData("= [10.0.0.1]", "= [10.0.0.2, 10.0.0.1]", 0)]
    public void List_that_a_second_file_replaces_is_reported(string first, string second, int count)
    {
        _files.Write("part", $"ha.clients.banned {first}");

        var warnings = Read($"include \"part\"\nha.clients.banned {second}").Warnings;

        Assert.Equal(count, warnings.Count(warning => warning.Contains("drops 10.0.0.1 from the list", StringComparison.Ordinal)));
    }

    private ConfigResult Read(string text) => TestConfig.File(_files.Write("node.conf", TestConfig.Node + text));

    private string ReadList(string text, string path)
    {
        var errors = new List<ConfigError>();
        var root = ConfigTree.Parse(ConfigLoader.Load(_files.Write("node.conf", text)), errors);
        Assert.Empty(errors);
        return string.Join(' ', ((ConfigList)root!.Find(path.Split('.'))!).Items.Select(item => ((ConfigScalar)item).Text));
    }
}
