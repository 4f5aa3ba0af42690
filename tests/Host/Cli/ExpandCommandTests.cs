using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ExpandCommandTests
{
    [Fact]
    public void Check_refuses_each_printed_entry_of_a_site_with_the_reason()
    {
        var printed = Expand("""
            ha.sites."a.test" { to = "10.0.0.21:8080", https = off, paths."/admin".allow = "10.0.0.0/8" }
            ha.backends.own.servers.a.address = "10.0.0.22:8080"
            """);

        var errors = TestConfig.Text(printed).Errors.Where(error => error.Rule.Contains("Keep the site in ha.sites"));

        Assert.Equal(
            ["backends.site-a_test", "backends.site-a_test_admin", "backends.sites-unknown", "frontends.sites-http"],
            errors.Select(error => error.Path["ha.".Length..^".incomplete".Length]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Printed_service_is_accepted_with_its_access_list()
    {
        var printed = Expand("""ha.services.ssh { listen = 2222, to = "10.0.0.21:22", allow = "10.0.0.0/8" }""");

        Assert.Single(TestConfig.ReadValid(printed).Services.Frontends.Single().ConnectionRules);
    }

    private static string Expand(string text)
    {
        using var files = new TempFiles();
        using var output = new StringWriter();
        using var errors = new StringWriter();
        Assert.Equal((0, ""), (ExpandCommand.Run(files.Write("node.conf", text), output, errors), errors.ToString()));
        return output.ToString();
    }
}
