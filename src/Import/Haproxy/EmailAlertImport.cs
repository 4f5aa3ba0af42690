using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Imports <c>email-alert</c> and its <c>mailers</c> as <c>ha.alerts</c>.</summary>
internal static class EmailAlertImport
{
    public static void Write(ImmutableArray<HaproxySection> sections, HoconBlock ha, ImportWarnings warnings)
    {
        var mail = new MailAlerts(ha, warnings);
        foreach (var section in sections.Where(section => section.IsFrontend || section.IsBackend))
        {
            var name = section.FindLast("email-alert", "mailers")?[2];
            if (section.FindLast("email-alert", "to") is not { } to || section.FindLast("email-alert", "from") is not { } from
                || sections.FirstOrDefault(other => other.Head.Keyword == "mailers" && other.Name == name) is not { } mailers)
            {
                continue;
            }

            foreach (var line in section.LinesOf("email-alert").Where(line => line[1] is "to" or "from" or "mailers" or "level"))
                line.Consume(3);
            mail.AddRecipients([to[2]], to);
            mail.SetSender(from[2], from);
            mailers.Head.Consume(2);
            foreach (var mailer in mailers.LinesOf("mailer").Where(line => !line.IsConsumed(0)))
            {
                var address = mailer[2].Split('@')[^1];
                if (address.LastIndexOf(':') is > 0 and var colon)
                    mail.SetServer(address[..colon], address[(colon + 1)..], mailer.Consume(3));
            }
        }
    }
}
