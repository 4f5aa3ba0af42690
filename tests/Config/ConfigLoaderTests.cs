using HaActors.Config.Syntax;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

public sealed class ConfigLoaderTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Keys_after_an_include_override_the_included_values()
    {
        _files.Write("cluster.conf", "ha.node { weight = 7, name = shared }");
        var node = _files.Write("node.conf", "include \"cluster.conf\"\n" + TestConfig.Node);
        var settings = TestConfig.File(node).Settings!;
        Assert.Equal("h1", settings.Services.Node.Name);
        Assert.Equal(7, settings.Services.Node.Weight);
    }

    [Fact]
    public void Included_values_override_keys_set_before_the_include()
    {
        _files.Write("cluster.conf", "ha.node.name = shared");
        var node = _files.Write("node.conf", TestConfig.Node + "include \"cluster.conf\"\n");
        Assert.Equal("shared", TestConfig.File(node).Settings!.Services.Node.Name);
    }

    [Fact]
    public void Includes_are_resolved_relative_to_the_including_file()
    {
        _files.Write("sub/inner.conf", "weight = 8");
        _files.Write("sub/outer.conf", "ha { node { include \"inner.conf\" } }");
        var node = _files.Write("node.conf", "include file(\"sub/outer.conf\")\n" + TestConfig.Node);
        Assert.Equal(8, TestConfig.File(node).Settings!.Services.Node.Weight);
    }

    [Fact]
    public void Missing_include_file_is_reported_at_the_line_of_the_include()
    {
        var node = _files.Write("node.conf", TestConfig.Node + "include \"gone.conf\"\n");
        var error = Assert.Single(TestConfig.File(node).Errors);
        Assert.Contains("gone.conf: there is no such file", error.Rule);
        Assert.EndsWith("node.conf:2", error.Source);
    }

    [Fact]
    public void Include_cycle_is_an_error_that_lists_the_files()
    {
        _files.Write("a.conf", "include \"b.conf\"");
        _files.Write("b.conf", "include \"a.conf\"");
        var error = Assert.Single(TestConfig.File(_files.Write("node.conf", "include \"a.conf\"")).Errors);
        Assert.Contains("node.conf -> a.conf -> b.conf -> a.conf", error.Rule);
    }

    [Fact]
    public void Include_of_a_url_is_rejected()
    {
        var error = Assert.Single(TestConfig.File(_files.Write("node.conf", "include url(\"http://10.77.0.1/x\")")).Errors);
        Assert.Equal("only files can be included", error.Rule);
    }

    [Theory]
    [InlineData("# include \"gone.conf\"")]
    [InlineData("// include \"gone.conf\"")]
    [InlineData("ha.cluster.name = ha # include \"gone.conf\"")]
    public void Include_in_a_comment_is_ignored(string line)
    {
        TestConfig.ReadValid(TestConfig.Node + line);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a\0b")]
    public void Include_of_an_invalid_file_name_is_an_error(string name)
    {
        Assert.Single(TestConfig.File(_files.Write("node.conf", $"include \"{name}\"\n" + TestConfig.Node)).Errors);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("a\0b")]
    public void Invalid_file_name_is_an_error(string name)
    {
        Assert.Single(TestConfig.File(name).Errors);
    }

    [Fact]
    public void Endless_file_is_rejected_by_the_size_limit()
    {
        Assert.Contains("longer than", Assert.Single(TestConfig.File("/dev/zero").Errors).Rule);
    }

    [Fact]
    public void Exponentially_growing_includes_are_an_error()
    {
        for (var i = 0; i < 40; i++)
            _files.Write($"{i}.conf", $"include \"{i + 1}.conf\"\ninclude \"{i + 1}.conf\"\n");
        _files.Write("40.conf", $"ha.node.weight = {new string(' ', 10_000)} 1");
        Assert.Contains("longer than", Assert.Single(TestConfig.File(_files.Write("node.conf", "include \"0.conf\"")).Errors).Rule);
    }

    [Theory]
    [InlineData("", "a{")]
    [InlineData("", "a.")]
    [InlineData("a=", "[")]
    [InlineData("a=", "[{a=")]
    public void Excessive_nesting_is_rejected(string start, string level)
    {
        var node = _files.Write("node.conf", start + string.Concat(Enumerable.Repeat(level, 200_000)));
        Assert.Contains("nested deeper than 100", Assert.Single(TestConfig.File(node).Errors).Rule);
    }

    [Fact]
    public void Missing_file_is_an_error()
    {
        var error = Assert.Single(TestConfig.File("/nonexistent/node.conf").Errors);
        Assert.Equal("cannot read the configuration: there is no such file (/nonexistent/node.conf)", error.ToString());
    }

    [Fact]
    public void Environment_variables_are_substituted()
    {
        Environment.SetEnvironmentVariable("HA_TEST_NODE", "h7");
        Assert.Equal("h7", TestConfig.ReadValid(TestConfig.Node + "ha.node.name = ${HA_TEST_NODE}").Services.Node.Name);
    }

    [Fact]
    public void Unknown_environment_variable_is_an_error()
    {
        Assert.Contains("HA_TEST_NONE", TestConfig.ReadSingleError(TestConfig.Node + "ha.node.name = ${HA_TEST_NONE}").Rule);
    }

    [Fact]
    public void Syntax_error_in_an_included_file_names_that_file()
    {
        _files.Write("cluster.conf", "ha {\n  node { weight = [1, 2 }\n}\n");
        var error = Assert.Single(TestConfig.File(_files.Write("node.conf", "include \"cluster.conf\"\n" + TestConfig.Node)).Errors);
        Assert.StartsWith("invalid HOCON", error.Rule);
        Assert.Contains("cluster.conf:", error.Source);
    }

    [Fact]
    public void Error_points_to_the_line_that_sets_the_effective_value()
    {
        _files.Write("cluster.conf", "ha {\n  node {\n    weight = 1\n  }\n}\n");
        var node = _files.Write("node.conf", "include \"cluster.conf\"\n" + TestConfig.Node + "ha.node.weight = 5000\n");
        Assert.EndsWith("node.conf:3", Assert.Single(TestConfig.File(node).Errors).Source);
        var other = _files.Write("other.conf", "ha.node.weight = 5000\ninclude \"cluster.conf\"\nha.node.weight = 5\n" + TestConfig.Node);
        Assert.Empty(TestConfig.File(other).Errors);
    }

    [Fact]
    public void Scanner_finds_keys_of_nested_and_concatenated_objects()
    {
        var found = HoconScanner.Scan("a { b.c = [1, { x = 2 }], \"d.e\" : ${a} { f = \"}\" } }\n{ g = 1 }").Statements;
        Assert.Equal(["a", "a/b/c", "a/d.e", "a/d.e/f", "g"], found.Select(s => string.Join('/', s.Path)));
    }

    [Fact]
    public void Scanner_terminates_on_random_input()
    {
        var random = new Random(4711);
        const string Alphabet = "ab.=:{}[]\"\\\n ,#/$include(";
        for (var i = 0; i < 5000; i++)
            HoconScanner.Scan(string.Concat(Enumerable.Range(0, random.Next(40)).Select(_ => Alphabet[random.Next(Alphabet.Length)])));
    }

    [Theory]
    [InlineData("/", "/etc/haactors/node.conf")]
    [InlineData("/etc/haactors", "node.conf")]
    [InlineData("/root", "/etc/haactors/node.conf")]
    public void Displayed_path_is_relative_to_the_working_directory_unless_that_is_the_root(string workingDirectory, string shown) =>
        Assert.Equal(shown, ConfigLoader.DisplayPath("/etc/haactors/node.conf", workingDirectory));
}
