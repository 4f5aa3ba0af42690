using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class OfflineCheckTests
{
    private const string Site = """
        ha {
          node.interface = elsewhere0
          cluster { key = /nowhere/key, seeds = ["10.9.0.1:4053"] }
          admin.apply.enabled = on
          vips.web { id = 7, addresses = ["10.9.0.100/24"] }
          clients.banned = /nowhere/banned
          userlists.staff.file = /nowhere/staff
          frontends.www {
            bind = "*:443", mode = http, backend = app
            tls { certificates = /nowhere/site, client-ca = /nowhere/ca, client-crl = /nowhere/crl }
            error-files.503 = /nowhere/error
            acls.bad = "src -f /nowhere/bad"
            rules = ["basic-auth /nowhere/users", "set-path %[path,map(/nowhere/map)]", "return 200 text/html file /nowhere/page if bad"]
          }
          backends.app { servers.s1.address = "10.9.0.5:443", tls { enabled = true, ca-file = /nowhere/servers } }
        }

        """;

    [Fact]
    public void Configuration_of_another_machine_passes_and_each_missing_file_is_listed()
    {
        var (status, errors) = Check(Site, "--offline");

        Assert.True(status == 0, errors);
        Assert.Equal(Site.AsSpan().Count("/nowhere/"), errors.AsSpan().Count("skipped: /nowhere/"));
        Assert.Equal(1, Check(Site).Status);
    }

    [Theory]
    [InlineData("rules += \"use-backend ap if { src -f /nowhere/list }\"", "did you mean app?")]
    [InlineData("tls.client-ca = /etc/passwd", "must contain a certificate")]
    public void Mistake_beside_a_missing_file_is_still_an_error(string setting, string message)
    {
        var (status, errors) = Check($"{Site}ha.frontends.www.{setting}", "--offline");

        Assert.Equal(1, status);
        Assert.Contains(message, errors);
    }

    [Fact]
    public void Two_files_are_a_usage_error() => Assert.Equal(2, Check(Site, "--config", "other.conf").Status);

    private static (int Status, string Errors) Check(string text, params string[] options)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        return (HostCommands.Run(["check", .. options, files.Write("node.conf", text)], TextWriter.Null, errors), $"{errors}");
    }
}
