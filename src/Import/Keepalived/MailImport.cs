using System.Collections.Immutable;

namespace HaActors.Import.Keepalived;

/// <summary>Imports <c>notification_email</c> and its server as <c>ha.alerts</c>.</summary>
internal static class MailImport
{
    public static void Write(ImmutableArray<KeepalivedBlock> blocks, HoconBlock ha, ImportWarnings warnings)
    {
        var lines = blocks.Where(block => block.Keyword == "global_defs").SelectMany(block => block.Inner).ToLookup(line => line.Keyword);
        var list = lines["notification_email"].Select(line => line.Head.Consume(1)).ToList().LastOrDefault();
        var sender = lines["notification_email_from"].LastOrDefault()?.Head.Consume(2);
        var server = lines["smtp_server"].LastOrDefault()?.Head.Consume(3);
        var recipients = lines["notification_email"].SelectMany(line => line.Inner).SelectMany(line => line.Head.Consume().Words).ToList();
        if (list is null || recipients.Count == 0)
            return;

        var mail = new MailAlerts(ha, warnings);
        mail.AddRecipients(recipients, list);
        if (sender is not null)
            mail.SetSender(sender[1], sender);
        if (server is null)
            warnings.AddDifference(list, "mail goes to this machine, although the file has no smtp_server and keepalived sends none.");
        else
            mail.SetServer(server[1], server[2].Length > 0 ? server[2] : "25", server);
    }
}
