using System.Net.Mail;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model.Alerts;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.alerts</c>.</summary>
internal static partial class AlertReader
{
    private const string WebRule = "must be a URL that begins with https:// or http://";
    private const string SmtpRule = "must be \"SCHEME://HOST:PORT\" with smtp, smtp+starttls or smtps, and optionally with a login";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly Dictionary<string, AlertLevel> Levels = new() { ["warning"] = AlertLevel.Warning, ["bad"] = AlertLevel.Bad };

    public static AlertSettings Read(Section section)
    {
        var settings = new AlertSettings
        {
            MailTo = [.. section.GetList("mail").Select(address => ReadAddress(section, address))],
            MailFrom = section.GetScalar("mail-from") is { Text.Length: > 0 } from ? ReadAddress(section, from) : "",
            MailHelo = section.GetMatchingText("mail-helo", HostPattern(), "must be a host name, such as lb.example.com"),
            Smtp = ReadUrl(section, "smtp", IsSmtp, SmtpRule),
            Webhook = ReadUrl(section, "webhook", IsWeb, WebRule),
            Ntfy = ReadUrl(section, "ntfy", url => IsWeb(url) && !url.AbsolutePath.EndsWith('/'), $"{WebRule} and ends with the topic"),
            Program = [.. NotifyReader.ReadProgram(section, "program")],
            User = ScriptUserReader.Read(section),
            Ping = ReadUrl(section, "ping", IsWeb, WebRule),
            PingInterval = section.GetDuration("ping-interval", Second, TimeSpan.FromHours(24)),
            Delay = section.GetDuration("delay", Second, TimeSpan.FromHours(1)),
            MinLevel = section.GetChoice("min-level", Levels),
            Reminder = section.GetDuration("reminder", TimeSpan.Zero, TimeSpan.FromDays(30)),
            RebootTime = section.GetDuration("reboot-time", Second, TimeSpan.FromDays(30)),
        };
        foreach (var key in new[] { "smtp", "mail-from", "mail-helo" })
        {
            if (settings.MailTo.IsEmpty && section.Find(key) is ConfigScalar { Text.Length: > 0 } unused)
                section.Reading.Fail(unused, "needs ha.alerts.mail, the recipients");
        }

        section.RejectUnknownKeys();
        return settings;
    }

    private static bool IsWeb(Uri url) => url.Scheme is "http" or "https";

    private static bool IsSmtp(Uri url) =>
        url is { Scheme: "smtp" or "smtps" or "smtp+starttls", Host.Length: > 0, Port: not 0, PathAndQuery: "/" };

    private static string ReadUrl(Section section, string key, Func<Uri, bool> isValid, string rule)
    {
        if (section.GetScalar(key) is not { Text.Length: > 0 } value)
            return "";
        if (!Uri.TryCreate(value.Text, UriKind.Absolute, out var url) || url.Fragment.Length > 0 || !isValid(url))
            section.Reading.Fail(value, rule);
        return value.Text;
    }

    // MailAddress takes the first of two addresses for a display name.
    private static string ReadAddress(Section section, ConfigScalar value)
    {
        if (value.Text.Any(char.IsControl) || !MailAddress.TryCreate(value.Text, out var address) || address.DisplayName.Contains('@'))
            section.Reading.Fail(value, "must be one mail address, such as \"ops@example.com\"");
        return value.Text;
    }

    [GeneratedRegex(@"^([A-Za-z0-9][A-Za-z0-9-]{0,62}(\.[A-Za-z0-9][A-Za-z0-9-]{0,62}){0,8})?\z")]
    private static partial Regex HostPattern();
}
