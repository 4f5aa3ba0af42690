using System.Diagnostics;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Keepalived;

public sealed class MailImportTests
{
    private const string Config = "global_defs {\nsmtp_server localhost\nnotification_email { root@example.org }\n}\n"
        + "vrrp_instance a {\ninterface eth0\nvirtual_router_id 7\nsmtp_alert\nnotify /bin/true\nvirtual_ipaddress { 10.0.10.7 }\n}\n";

    [Fact]
    public void Local_smtp_server_is_reported_as_replaced_by_sendmail() => Assert.Single(
        ImportRun.Of(Config).BuiltInDifferences, warning => warning.Contains("sendmail instead of an SMTP port", StringComparison.Ordinal));

    [Theory]
    [InlineData(0, 0, 0, "")]
    [InlineData(0, 3, 3, "")]
    [InlineData(75, 0, 1, "sendmail failed with status 75\n")]
    public void Notify_program_does_not_wait_for_sendmail_and_either_failure_is_reported(int mail, int program, int status, string output)
    {
        using var files = new TempFiles();
        var marker = files.Write("marker", "");
        var sendmail = files.Write("sendmail",
            $"grep -q '^To: root' || exit 98; for i in $(seq 100); do [ -s {marker} ] && exit {mail}; sleep 0.1; done; exit 99");
        var command = Assert.Single(ImportRun.Of(Config).AssertValid().Vips).Notify.Any[2].Replace("/usr/sbin/sendmail", $"sh {sendmail}");

        using var shell = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", command, "sh", "/bin/sh", "-c", $"echo ran > {marker}; exit {program}"])
            {
                RedirectStandardOutput = true,
            })!;
        shell.WaitForExit();

        Assert.Equal((status, output), (shell.ExitCode, shell.StandardOutput.ReadToEnd()));
    }
}
