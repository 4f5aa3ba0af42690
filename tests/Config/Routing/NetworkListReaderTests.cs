using HaActors.Config.Routing;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Routing;

public sealed class NetworkListReaderTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Networks_are_read_inline_or_from_files()
    {
        var file = _files.Write("banned.lst", "# from the web\n192.0.2.0/24 ; SBL1\n\n2001:db8::1\n");

        var clients = TestConfig.ReadValid(
            $"{TestConfig.Node}{TestConfig.App}ha.clients {{ allowed = [\"10.0.0.0/8\", \"192.0.2.7\"], "
            + $"banned = \"{file}\" }}").Services.Clients;

        Assert.Equal("10.0.0.0/8 192.0.2.7/32", string.Join(' ', clients.Allowed));
        Assert.Equal("192.0.2.0/24 2001:db8::1/128", string.Join(' ', clients.Banned));
    }

    [Fact]
    public void Invalid_line_is_reported_with_file_name_line_number_and_expected_syntax()
    {
        var file = _files.Write("banned.lst", "192.0.2.0/24\n192.0.2.1/33\n");

        var error = TestConfig.ReadSingleError($"{TestConfig.Node}{TestConfig.App}ha.clients.banned = [\"{file}\"]");

        Assert.Equal(($"{file}:2", "192.0.2.1/33", NetworkListReader.LineMessage), (error.Source, error.Value, error.Rule));
    }

    [Fact]
    public void File_that_cannot_be_read_is_an_error() =>
        Assert.Contains(
            "must be a readable file",
            TestConfig.ReadSingleError($"{TestConfig.Node}{TestConfig.App}ha.clients.allowed = \"/nowhere/list\"").Rule);

    [Theory]
    [InlineData("ha.clients.banned = \"FILE\"")]
    [InlineData("ha.frontends.www { bind = \"*:80\", backend = app, acls { a = \"src -f FILE\" } }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", backend = app, mode = http, rules = [\"set-header a %[src,map(FILE,b)]\"] }")]
    [InlineData("ha.frontends.www { bind = \"*:80\", backend = app, mode = http, error-files { 503 = \"FILE\" } }")]
    public void Editing_a_referenced_list_file_counts_as_a_configuration_change(string text)
    {
        var config = TestConfig.Node + TestConfig.App
            + text.Replace("FILE", _files.Write("list", "192.0.2.1 a\n".Replace(" a", text.Contains("map") ? " a" : "")));
        var before = TestConfig.Text(config);
        _files.Write("list", "192.0.2.2 a\n".Replace(" a", text.Contains("map") ? " a" : ""));

        Assert.False(ConfigChanges.Between(before.Written, TestConfig.Text(config).Written).IsEmpty);
        Assert.True(ConfigChanges.Between(before.Written, before.Written).IsEmpty);
    }
}
