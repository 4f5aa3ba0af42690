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
    public void Previous_release_gets_the_pointer_to_the_changelog_without_a_warning()
    {
        var output = Check(Plain, "--since", "0.12");

        Assert.Contains("CHANGELOG.md lists all changes since 0.12", output);
        Assert.DoesNotContain("upgrade all nodes", output);
    }

    [Theory]
    [InlineData("0.3")]
    [InlineData("0.9")]
    [InlineData("0.10")]
    [InlineData("0.11")]
    public void Older_release_is_sent_to_the_oldest_supported_one(string release) =>
        Assert.Contains("to 0.12 first", Check(Plain, "--since", release));

    private static string Check(string text, params string[] options)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        var status = HostCommands.Run(["check", "--offline", .. options, files.Write("node.conf", text)], TextWriter.Null, errors);
        Assert.True(status == 0, $"{errors}");
        return $"{errors}";
    }
}
