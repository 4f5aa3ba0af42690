using HaActors.Config;
using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

/// <summary><c>haactors check -</c>.</summary>
public sealed class PipedCheckTests
{
    private const string Site = "ha.sites.\"www.example.com\" { to = \"10.0.0.21:8080\", https = off }\n";

    [Theory]
    [InlineData("--offline -", Site, 0, "standard input is good: 0 VIPs, 1 site")]
    [InlineData("--offline --config -", Site, 0, "standard input is good")]
    [InlineData("--offline -", Site + "ha.site-defaults.timeot = 1s", 1, "did you mean timeout? (standard input:2)")]
    [InlineData("-", Site + "ha.site-defaults.timeot = 1s", 1, "did you mean timeout? (standard input:2)")]
    [InlineData("-", "include \"sites.conf\"", 1, "include is allowed only when the configuration is loaded from a file")]
    [InlineData("-", " \n", 2, "standard input: must hold a configuration, but is empty")]
    public void Text_is_read_from_standard_input(string arguments, string text, int status, string message)
    {
        using var output = new StringWriter();
        var commands = new LocalCommands(output, output) { OpenInput = () => new StringReader(text) };

        Assert.Equal(status, commands.CreateCheck().Parse(arguments).Invoke());
        Assert.Contains(message, $"{output}");
    }

    [Fact]
    public void Text_is_checked_against_the_interfaces_of_the_machine()
    {
        using var output = new StringWriter();
        var text = ConfigLoader.FromText("standard input", TestConfig.Node);

        Assert.Equal(0, CheckCommand.Run("standard input", TestConfig.Machine, output, output, piped: text));
        Assert.Contains("standard input is good", $"{output}");
    }
}
