namespace HaActors.Import.Tests.Keepalived;

public sealed class MailImportTests
{
    private const string Haproxy = "mailers m\nmailer a 10.0.10.25:25\ntimeout mail 20s\n"
        + "defaults\nemail-alert mailers m\nemail-alert from lb@example.org\nemail-alert to web@example.org\nemail-alert level info\n"
        + "listen www\nbind *:80\nserver a 10.0.10.4:80 check\n";

    [Theory]
    [InlineData("smtp_server 10.0.10.25", "smtp://10.0.10.25:25")]
    [InlineData("smtp_server ::1 2525", "smtp://[::1]:2525")]
    [InlineData("", "")]
    public void Notification_email_becomes_alerts_and_leaves_the_notify_program_alone(string server, string url)
    {
        var settings = ImportRun.Of(Keepalived(server)).AssertValid();

        Assert.Equal(["ops@example.org", "root@localhost"], settings.Alerts.Targets.Single().MailTo.AsEnumerable());
        Assert.Equal(("lb@example.org", url), (settings.Alerts.MailFrom, settings.Alerts.Smtp.Text));
        Assert.Equal("/bin/true", Assert.Single(Assert.Single(settings.Vips).Notify.Any));
    }

    [Fact]
    public void Email_alert_adds_its_recipient_and_its_mailer()
    {
        var import = ImportRun.Of(Keepalived(""), Haproxy);

        var alerts = import.AssertValid().Alerts;
        Assert.Equal(["ops@example.org", "root@localhost", "web@example.org"], alerts.Targets.Single().MailTo.Order());
        Assert.Equal("smtp://10.0.10.25:25", alerts.Smtp.Text);
        Assert.DoesNotContain(import.Warnings, warning => warning.Contains("mail", StringComparison.Ordinal));
    }

    private static string Keepalived(string server) =>
        $"global_defs {{\n{server}\nnotification_email_from lb@example.org\nnotification_email {{ ops@example.org root }}\n}}\n"
        + "vrrp_instance a {\ninterface eth0\nvirtual_router_id 7\nsmtp_alert\nnotify /bin/true\nvirtual_ipaddress { 10.0.10.7 }\n}\n";
}
