using HaActors.Lab.Mail;

namespace HaActors.Lab.Tests.Site;

/// <summary>Runs <c>./ha lab mail</c>.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MailClusterTests
{
    [Fact]
    public void No_acknowledged_message_is_lost_and_only_sessions_of_the_failed_part_end()
    {
        string[] programs = [MailServer.Postfix, "/usr/lib/dovecot/imap", "/usr/lib/dovecot/pop3"];
        Assert.SkipUnless(programs.All(File.Exists), "needs Debian packages postfix, dovecot-imapd and dovecot-pop3d");
        using var site = new SiteUnderTest(MailScenario.Nodes, MailScenario.Addresses, slowTimers: false);
        var reporter = TimeLimits.CreateReporter();

        MailScenario.Run(reporter, site.Lab);

        Assert.True(reporter.Failures.Count == 0, string.Join('\n', reporter.Failures));
    }
}
