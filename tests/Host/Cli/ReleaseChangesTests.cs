using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ReleaseChangesTests
{
    private const string Service = "ha.services.x { listen = 514, to = [10.9.0.6, 10.9.0.7], ";
    private const string Site = "ha.sites.x { https = off, ";
    private const string Proxied = Site + "to = \"a:80\", ";
    private const string Program = " { fastcgi = \"10.9.0.5:9000\", fastcgi-env.SCRIPT_FILENAME = /a.cgi }";

    private const string Plain = """
        ha.node.interface = elsewhere0
        ha.frontends.db { bind = "*:6379", backend = db }
        ha.backends.db { servers.s1.address = "10.9.0.5:6379", check {} }

        """;

    [Fact]
    public void Unaffected_file_gets_only_the_pointer_to_the_changelog() =>
        Assert.Contains("CHANGELOG.md", Assert.Single(Check(Plain, "--since", "0.10").Split('\n'), line => line.Contains("since 0.")));

    [Theory]
    [InlineData("0.3")]
    [InlineData("0.4")]
    [InlineData("0.5")]
    [InlineData("0.6")]
    [InlineData("0.7")]
    [InlineData("0.8")]
    [InlineData("0.9")]
    public void Older_release_is_sent_to_the_oldest_supported_one(string release) =>
        Assert.Contains("to 0.10 first", Check(Plain, "--since", release));

    [Theory]
    [InlineData(Service + "protocol = mysql, check.user = a, ", "role = primary", "role = replica", "backend x: with Group")]
    [InlineData(Service + "protocol = mysql, check.user = a, role = replica, ", "check.max-lag = 5s", "timeout = 1h", "backend x: a named")]
    [InlineData(Service + "protocol = postgresql, patroni = on, ", "role = replica", "role = primary", "backend x: a replica")]
    [InlineData(Plain + "ha.admin.haproxy-socket { bind = /run/a.sock, ", "level = admin", "level = operator", "ha.admin.*Ansible")]
    [InlineData(Proxied, "maxconn = 8", "sticky = off", "x: a request whose client has left")]
    [InlineData(Proxied, "paths.\"/a.cgi\"" + Program, "paths.\"/a\"" + Program, "x.*: browsers")]
    [InlineData("ha.sites.\"x.example.com\" { to = \"a:80\", sticky = on, ", "https-redirect = off", "timeout = 9s", "x.*: the sticky")]
    public void Change_since_010_is_named_only_for_what_it_affects(string entry, string affected, string unaffected, string change)
    {
        Assert.Matches($"since 0.10: {change}", Check($"{entry}{affected} }}", "--since", "0.10"));
        Assert.DoesNotMatch($"since 0.10: {change}", Check($"{entry}{unaffected} }}", "--since", "0.10"));
    }

    [Fact]
    public void New_name_in_show_info_is_named_only_with_a_socket()
    {
        Assert.Contains("HaActors_release", Check(Plain + "ha.admin.haproxy-socket.bind = /run/a.sock", "--since", "0.11"));
        Assert.DoesNotContain("HaActors_release", Check(Plain, "--since", "0.11"));
    }

    [Theory]
    [InlineData(Proxied + "maxconn = 8, ", "log = on", "abandoned-requests = keep-open", "x: a closed event stream")]
    [InlineData(Proxied + "sticky = on, paths./a.to = ", "\"a:80\"", "\"b:80\"", "x: paths with the same servers")]
    [InlineData(Proxied + "backend.error-files.", "429 = /dev/null", "403 = /dev/null", "x: the page for 429")]
    [InlineData(
        "ha.frontend-defaults.limits.a { over = \"src http-err-rate 9/1m\", then = \"ban 1h\" }\n" + Proxied
            + "rules = [\"track k 1m %[path]\", \"deny 429",
        " if { tracked-rate(k) gt 1 }\"]",
        " as-error if { tracked-rate(k) gt 1 }\"]",
        "x: the rule \"deny 429 .*as-error")]
    public void Change_of_a_site_since_011_is_named_only_for_what_it_affects(string entry, string affected, string other, string change)
    {
        Assert.Matches($"since 0.11: {change}", Check($"{entry}{affected} }}", "--since", "0.11"));
        Assert.DoesNotMatch($"since 0.11: {change}", Check($"{entry}{other} }}", "--since", "0.11"));
    }

    [Theory]
    [InlineData("%[hdr(X-Forwarded-For)]", true)]
    [InlineData("%[fhdr(X-Real-IP),lower]", true)]
    [InlineData("%[hdr(X-Forwarded-For),ipv4]", false)]
    [InlineData("%[hdr(X-Forwarded-For),ipmask(32,128)]", false)]
    [InlineData("%[hdr(X-Api-Key)]", false)]
    public void Imported_key_that_may_be_an_address_is_named(string key, bool isNamed)
    {
        var output = Check($$"""
            ha.frontends.www { bind = "*:80", mode = http, backend = app, rules = ["track keys 1m raw {{key}}"] }
            ha.backends.app { servers.s1.address = "10.9.0.5:80", stick = "on raw {{key}}" }
            """, "--since", "0.11");

        Assert.Equal(isNamed, output.Contains("frontend www, backend app: an imported key"));
    }

    [Theory]
    [InlineData("0.10", true)]
    [InlineData("0.11", false)]
    public void Steps_of_every_later_release_are_listed_without_a_warning(string since, bool skipsRelease)
    {
        var output = Check(Site + "root = /srv, clean-urls = on, paths./a { to = \"a:80\", maxconn = 8 } }", "--since", since);

        Assert.Equal(skipsRelease, output.Contains("changed since 0.10: x"));
        Assert.DoesNotContain("upgrade all nodes", output);
    }

    [Theory]
    [InlineData("backend.notify-down = [/usr/bin/haactors, lb, set-server, x, y, --state, maint]", "backend.notify-down = /a", "replace")]
    [InlineData("role = primary", "role = replica", "with Group")]
    public void Database_change_since_011_is_named_only_for_what_it_affects(string affected, string unaffected, string change)
    {
        const string Mysql = Service + "protocol = mysql, check.user = a, ";

        Assert.Contains($"since 0.11: backend x: {change}", Check($"{Mysql}{affected} }}", "--since", "0.11"));
        Assert.DoesNotContain($"since 0.11: backend x: {change}", Check($"{Mysql}{unaffected} }}", "--since", "0.11"));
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
