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
        Assert.Contains("CHANGELOG.md", Assert.Single(Check(Plain, "--since", "0.6").Split('\n'), line => line.Contains("since 0.6")));

    [Theory]
    [InlineData("0.3")]
    [InlineData("0.4")]
    [InlineData("0.5")]
    public void Older_release_is_sent_to_the_previous_one(string release) =>
        Assert.Contains("to 0.6 first", Check(Plain, "--since", release));

    private static string Check(string text, params string[] options)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        var status = HostCommands.Run(["check", "--offline", .. options, files.Write("node.conf", text)], TextWriter.Null, errors);
        Assert.True(status == 0, $"{errors}");
        return $"{errors}";
    }
}
