using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Syntax;

public sealed class RepeatedKeysTests
{
    private const string Web = "web { id = 51, addresses = [\"10.77.0.101/24\"] }";

    [Theory]
    [InlineData("ha.vips {\n" + Web + "\nweb { id = 52, accept = false }\n}", "ha.vips.web.id", 3, 4)]
    [InlineData("ha.vips { " + Web + ", web { addresses = [\"10.77.0.102/24\"] } }", "ha.vips.web.addresses", 2, 2)]
    [InlineData(
        "ha.backends { app { servers { s { address = \"10.0.0.1:80\" }\ns { address = \"10.0.0.2:80\" } } } }",
        "ha.backends.app.servers.s.address",
        2,
        3)]
    [InlineData("ha.vips { " + Web + " }\nha { \"vips\".web { id = 52 } }", "ha.vips.web.id", 2, 3)]
    public void Rejects_a_key_set_twice_in_one_file(string text, string path, int first, int again)
    {
        var error = TestConfig.ReadSingleError(TestConfig.Node + text);

        Assert.Equal(path, error.Path);
        Assert.Contains($"node.conf:{first}; blocks with the same name are merged", error.Rule);
        Assert.EndsWith($"node.conf:{again}", error.Source);
    }

    [Theory]
    [InlineData("ha.vips { " + Web + ", web { id = ${?HAACTORS_TEST_NOT_SET} } }")]
    [InlineData("ha.vips { " + Web + " }\nha.vips.web.eligible = [h1]\nha.vips.web.eligible = ${ha.vips.web.eligible} [h2]")]
    [InlineData("ha.vips { " + Web + " }\nha.vips.web.eligible = [h1]\nha.vips.web.eligible += h2")]
    [InlineData("ha.vips { " + Web + " }\nha.vips.web { accept = false }")]
    [InlineData("ha.vips { " + Web + " }\nha.vips.web.id = 52")]
    [InlineData("ha { node { weight = 5 } }\nha { node { weight = 6 } }")]
    public void Accepts_a_repeated_key_that_extends_its_earlier_value(string text) => TestConfig.ReadValid(TestConfig.Node + text);

    [Theory]
    [InlineData("respond = a # one", "respond = a // two", 0)]
    [InlineData("respond = a, deny = [ # one\n # two\n 192.0.2.1]", "deny = [\n 192.0.2.1]", 0)]
    [InlineData("respond = \"a # one\"", "respond = \"a # two\"", 1)]
    public void Comments_do_not_make_values_differ(string first, string second, int errors) =>
        Assert.Equal(errors, TestConfig.Text($"ha.sites.\":80\" {{ {first}\n}}\nha.sites.\":80\" {{ {second}\n}}").Errors.Length);

    [Fact]
    public void Accepts_a_key_that_overrides_another_file()
    {
        using var files = new TempFiles();
        files.Write("shared.conf", TestConfig.Node + "ha.vips { " + Web + " }");
        files.Write("again.conf", "include \"shared.conf\"");

        var result =
            TestConfig.File(files.Write("node.conf", "include \"shared.conf\"\ninclude \"again.conf\"\nha.vips { web { id = 52 } }"));

        Assert.Empty(result.Errors);
        Assert.Equal(52, Assert.Single(result.Settings!.Services.Vips).Id);
    }
}
