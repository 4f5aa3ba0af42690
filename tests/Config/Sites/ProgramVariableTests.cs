using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class ProgramVariableTests
{
    private const string Program = "fastcgi-env.SCRIPT_FILENAME = /a.cgi";
    private const string Site = $"ha.sites.\"a.example.com\" {{ fastcgi = \"10.77.0.12:9000\", {Program}, @ }}";
    private const string Backend = $"ha.backends.cgi {{ proto = fastcgi, servers = [\"10.77.0.12:9000\"], {Program}, @ }}";

    [Theory]
    [InlineData(Site, "PATH_INFO", "$uri", "$uri is sent as text")]
    [InlineData(Site, "A", "/srv%[path]", "%[path] is sent as text")]
    [InlineData(Site, "REMOTE_USER", "$remote_user", "every client now counts as logged in")]
    [InlineData(Backend, "PATH_INFO", "$fastcgi_path_info", "$fastcgi_path_info is sent as text")]
    [InlineData(Site, "PASSWORD", "pa$s%word", null)]
    public void Value_stays_text_and_a_variable_in_it_is_reported(string entry, string name, string value, string? expected)
    {
        var text = entry.Replace("@", $"fastcgi-env.{name} = \"{value}\"");

        var warnings = TestConfig.Text(text).Warnings.Where(warning => warning.Contains($"fastcgi-env.{name}")).ToList();

        Assert.Equal(expected is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains(expected!, warning));
        var variables = TestConfig.ReadValid(text).Services.Backends.SelectMany(backend => backend.Http.Php?.Variables ?? []);
        Assert.Contains(new PhpVariable(name, value), variables);
    }
}
