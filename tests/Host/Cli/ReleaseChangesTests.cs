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

    private const string Site = "ha.sites.shop { https = off, to = \"10.9.0.6:80\" }\nha.sites.shop.";
    private const string Vip = "ha.vips.web.addresses = [\"10.9.0.100/24\"]\n";

    [Theory]
    [InlineData("ha.backends.db { server-failover = on, servers.s2.address = \"10.9.0.7:80\" }", "backend db: a request is no longer")]
    [InlineData(Site + "forward-auth = \"http://sso.test/\"", "shop: the login service gets")]
    public void Change_is_named_with_what_it_affects(string setting, string message)
    {
        Assert.Contains(message, Check(Plain + setting, "--since", "0.4"));
        Assert.DoesNotContain("changed", Check(Plain + setting));
    }

    [Fact]
    public void Each_VIP_with_a_slower_failover_is_named()
    {
        var slower = Enumerable.Range(1, 4)
            .Select(number => $"ha.vips.v{number} {{ addresses = [\"10.9.0.{number}/24\"], notify-master = \"/bin/true\" }}\n");

        Assert.Contains("VIP v1, VIP v2, VIP v3, VIP v4: failover is slower", Check(Plain + string.Concat(slower), "--since", "0.4"));
        Assert.DoesNotContain("failover is slower", Check(Plain + Vip, "--since", "0.4"));
    }

    [Fact]
    public void Unaffected_file_gets_only_the_pointer_to_the_changelog() =>
        Assert.Contains("CHANGELOG.md", Assert.Single(Check(Plain, "--since", "0.4").Split('\n'), line => line.Contains("since 0.4")));

    [Fact]
    public void Older_release_is_sent_to_the_previous_one() => Assert.Contains("to 0.4 first", Check(Plain, "--since", "0.3"));

    [Fact]
    public void Many_sites_are_counted()
    {
        var sites = Enumerable.Range(1, 9).Select(number => $"ha.sites.s{number} {{ https = off, to = \"10.9.0.6:80\" }}\n");

        Assert.Contains("s1, s2, s3 and 6 more: servers no longer get", Check(Plain + string.Concat(sites), "--since", "0.4"));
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
