using HaActors.Config.Syntax;
using HaActors.Embedded.HoconText;
using HaActors.Net.Common;

namespace HaActors.Config.Tests.Syntax;

public sealed class PackageCheckTests
{
    [Theory]
    [InlineData("a.rules = [x, secret]", "a.rules = [secret]", "a.rules")]
    [InlineData("a = [{ b = x }]", "a = [{ b = secret }]", "a[0].b")]
    [InlineData("a { b = 1, c = 2 }", "a { b = 1 }", "a")]
    [InlineData("a { b = 1, c = 1 }", "a { c = 1, b = 1 }", "a")]
    [InlineData("a { b = null }", "a { b = 1 }", "a")]
    [InlineData("a = [1]", "a = 1", "a")]
    [InlineData("a { b = null, c = [1, null] }", "a.c = [\"1\", null]", null)]
    public void First_misread_value_is_named_without_its_text(string written, string read, string? path)
    {
        var error = PackageCheck.FindError(HoconTextParser.Parse(written), ConfigTree.Parse(ConfigLoader.FromText("", read), [])!);

        Assert.Equal(path, error?.Path);
        Assert.DoesNotContain("secret", $"{error}");
    }

    [Theory]
    [InlineData("base.rules = [x]\nha = ${base} { rules += y }", "[\"x\", \"y\"]")]
    [InlineData("ha.rules = \"\"\"a\\nb\"\"\"", "\"a\\\\nb\"")]
    public void Text_that_the_package_misreads_is_refused_by_that_build_only(string text, string rules)
    {
        List<ConfigError> errors = [];

        var tree = ConfigTree.Parse(ConfigLoader.FromText("", text), errors);

        if (StandIns.IsEmbedded("Hocon.Configuration"))
            Assert.Contains($"\"rules\" = {rules}", HoconText.Write(tree!));
        else
            Assert.Contains("the Hocon package misreads", Assert.Single(errors).Rule);
    }
}
