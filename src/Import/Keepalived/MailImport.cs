using System.Collections.Immutable;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports keepalived's built-in mail (<c>notification_email</c>, <c>smtp_alert</c>) as a <c>notify</c> program that pipes to sendmail. The
/// mail's variable content is never interpolated into the shell command.
/// </summary>
internal sealed class MailImport(KeepalivedGlobals global, ImportWarnings warnings)
{
    // Fails if either the program or sendmail fails. The trap keeps the shell alive at a timeout, so that the program can handle SIGINT.
    private const string RunProgramAndAwaitMail =
        "trap : INT; \"$@\"; status=$?; wait $! || { echo \"sendmail failed with status $?\"; exit 1; }; exit $status";

    private bool _hasWarned;

    /// <summary>For VIPs, keepalived sends no mail by default.</summary>
    public bool HasVipAlerts(KeepalivedBlock instance) => IsAlertEnabled(instance, "smtp_alert_vrrp", byDefault: false);

    /// <summary>
    /// For real servers, keepalived sends mail by default. They do not inherit the flag of their virtual server (check_data.c).
    /// </summary>
    public bool HasServerAlerts(KeepalivedBlock real) => IsAlertEnabled(real, "smtp_alert_checker", byDefault: true);

    /// <summary>Returns the command for a VIP's <c>notify</c>.</summary>
    /// <param name="program">The existing notify program, which still receives its arguments; empty if there is none.</param>
    public ImmutableArray<string> BuildVipCommand(Statement at, ImmutableArray<string> program) =>
        BuildMailCommand(at, "VIP %s is %s", "\"$HA_VIP\" \"$HA_STATE\"", "\"$HA_CAUSE\"", program);

    /// <summary>Returns the command for a backend's <c>notify-up</c> and <c>notify-down</c>.</summary>
    /// <param name="program">The existing notify program; empty if there is none.</param>
    public ImmutableArray<string> BuildServerCommand(Statement at, ImmutableArray<string> program) =>
        BuildMailCommand(at, "%s/%s is %s", "\"$HA_BACKEND\" \"$HA_SERVER\" \"$HA_STATE\"", "\"$HA_DETAIL\"", program);

    private bool IsAlertEnabled(KeepalivedBlock block, string flag, bool byDefault) =>
        (block.Consume("smtp_alert") is { } own
            ? KeepalivedGlobals.IsOn(own)
            : global.GetFlag(flag) ?? global.GetFlag("smtp_alert") ?? byDefault)
        && !global.MailTo.IsEmpty;

    private ImmutableArray<string> BuildMailCommand(
        Statement at, string subject, string values, string body, ImmutableArray<string> program)
    {
        if (!_hasWarned && !File.Exists("/usr/sbin/sendmail"))
            warnings.AddNeedsAction(at, "smtp_alert", "mail needs /usr/sbin/sendmail. Install a mail server such as postfix or msmtp-mta.");
        if (!_hasWarned && global.MailServer is { } server)
            warnings.AddNeedsAction(server, "mail goes to the local sendmail. Configure it to relay to this server.");
        if (!global.HasSmtpServer)
            warnings.AddDifference(at, "mail is sent although the file has no smtp_server, without which keepalived sends none.");
        if (global.MailServer is null)
            warnings.AddDifference(at, "mail goes to /usr/sbin/sendmail instead of an SMTP port. Install one that queues mail.");
        _hasWarned = true;
        // Escape percent signs for printf.
        var from = global.MailFrom.Length > 0 ? $"From: {global.MailFrom.Replace("%", "%%")}\\n" : "";
        var headers =
            ProgramImport.ToShellCommand(
                $"{from}To: {string.Join(", ", global.MailTo).Replace("%", "%%")}\\nSubject: [%s] {subject}\\n\\n%s\\n");
        var line = $"printf {headers} \"$HA_NODE\" {values} {body} | /usr/sbin/sendmail -t";
        return program.IsEmpty ? ["/bin/sh", "-c", line] : ["/bin/sh", "-c", $"{line} & {RunProgramAndAwaitMail}", "sh", .. program];
    }
}
