using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ReleaseChangesTests
{
    private const string Plain = """
        ha.node.interface = elsewhere0
        ha.frontends.db { bind = "*:6379", backend = db }
        ha.backends.db { servers.s1.address = "10.9.0.5:6379", check {} }

        """;

    [Fact]
    public void Unaffected_file_gets_only_the_pointer_to_the_changelog() =>
        Assert.Contains("CHANGELOG.md", Assert.Single(Check(Plain, "--since", "0.5").Split('\n'), line => line.Contains("since 0.5")));

    [Theory]
    [InlineData("0.3")]
    [InlineData("0.4")]
    public void Older_release_is_sent_to_the_previous_one(string release) =>
        Assert.Contains("to 0.5 first", Check(Plain, "--since", release));

    [Theory]
    [InlineData("to-nodes = 81, listen = 80", "not 127.0.0.1")]
    [InlineData("protocol = mysql, to = a, backup = b, role = primary", "Galera keeps one writer")]
    [InlineData("to = a, listen = 80, check.type = dns", "asks for localhost")]
    public void Affected_service_is_named(string keys, string change) =>
        Assert.Matches($"backend x: .*{change}", Check($"ha.services.x {{ {keys} }}", "--since", "0.5"));

    [Fact]
    public void Vip_with_a_service_is_named() => Assert.Contains(
        "VIP web: it now leaves a node",
        Check(Plain + """
            ha.vips.web.addresses = ["10.9.0.100/24"]
            ha.services.mail { protocol = imap, to = "10.9.0.6" }
            """, "--since", "0.5"));

    private static string Check(string text, params string[] options)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        var status = HostCommands.Run(["check", "--offline", .. options, files.Write("node.conf", text)], TextWriter.Null, errors);
        Assert.True(status == 0, $"{errors}");
        return $"{errors}";
    }
}
