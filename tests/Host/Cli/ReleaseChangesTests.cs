using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ReleaseChangesTests
{
    private const string Vip = "ha.node.interface = elsewhere0, ha.vips.x { addresses = [\"10.9.0.100/24\"], ";
    private const string Service = "ha.services.x { listen = 514, to = [10.9.0.6, 10.9.0.7], ";
    private const string Site = "ha.sites.x { https = off, ";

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
    public void Older_release_is_sent_to_the_oldest_supported_one(string release) =>
        Assert.Contains("to 0.6 first", Check(Plain, "--since", release));

    [Theory]
    [InlineData(Vip, "drain-timeout = 5m", "drain-timeout = 0s", "VIP x: .*set drain-timeout = 0s")]
    [InlineData(Vip, "home = lb1", "preempt = true", "VIP x: .*return-home")]
    [InlineData(Service, "protocol = mysql, role = single-writer", "protocol = mysql", "backend x: Galera")]
    [InlineData(Service, "protocol = udp", "protocol = udp, check.type = icmp", "backend x: .*empty datagram")]
    [InlineData(Service, "protocol = udp", "protocol = tcp", "frontend x: .*UDP flows")]
    [InlineData(Site, "to = [\"a:80\", \"b:80\"]", "to = \"a:80\"", "x: least-busy")]
    [InlineData(Site, "to = \"a:80\"", "respond = 410", "x: .*health URL")]
    [InlineData(Site, "root = /srv, php = \"127.0.0.1:9000\"", "root = /srv", "x: SERVER_SOFTWARE")]
    [InlineData(
        Site + "to = \"a:80\", ",
        "paths { \"*.png\".allow = [], \"/*/admin\".allow = 10.0.0.1 }",
        "paths { \"/*/admin\".allow = 10.0.0.1, \"*.png\".allow = [] }",
        "x: an empty guard")]
    public void Change_is_named_only_for_what_it_affects(string entry, string affected, string unaffected, string change)
    {
        Assert.Matches($"since 0.6: {change}", Check($"{entry}{affected} }}", "--since", "0.6"));
        Assert.DoesNotMatch($"since 0.6: {change}", Check($"{entry}{unaffected} }}", "--since", "0.6"));
    }

    [Theory]
    [InlineData(Service + "protocol = mysql, role = single-writer, ", "check {}", "check.on-blocked-writer = keep", "backend x: a Galera")]
    [InlineData(Service, "backend.server-defaults.on-marked-down = shutdown-sessions", "protocol = tcp", "backend x: .*maint")]
    [InlineData(Site, "to = [\"a:80\", \"b:80\"]", "to = \"a:80\"", "x: least-busy")]
    [InlineData(
        "ha.sites.\"a.example.com\".respond = ok, ha.frontends.sites-https { accept-proxy = on, ",
        "bind = \"127.0.0.1:8443\"",
        "bind = \"*:8443\"",
        "frontend sites-https: .*port 443")]
    public void Change_since_07_is_named_only_for_what_it_affects(string entry, string affected, string unaffected, string change)
    {
        Assert.Matches($"since 0.7: {change}", Check($"{entry}{affected} }}", "--since", "0.7"));
        Assert.DoesNotMatch($"since 0.7: {change}", Check($"{entry}{unaffected} }}", "--since", "0.7"));
    }

    [Theory]
    [InlineData("0.6", true)]
    [InlineData("0.7", false)]
    public void Steps_of_every_later_release_are_listed_without_a_warning(string since, bool skipsRelease)
    {
        var output = Check(Site + "to = [\"a:80\", \"b:80\"] }", "--since", since);

        Assert.Contains("changed since 0.7: x", output);
        Assert.Equal(skipsRelease, output.Contains("changed since 0.6: x"));
        Assert.DoesNotContain("upgrade all nodes", output);
    }

    private static string Check(string text, params string[] options)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        var status = HostCommands.Run(["check", "--offline", .. options, files.Write("node.conf", text)], TextWriter.Null, errors);
        Assert.True(status == 0, $"{errors}");
        return $"{errors}";
    }
}
