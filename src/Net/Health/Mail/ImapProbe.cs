using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Mail;

/// <summary>IMAP: STARTTLS, LOGIN, LOGOUT.</summary>
internal sealed class ImapProbe(CheckSettings check, MailProbeSettings mail, ProbeTarget server, TimeProvider time)
    : MailProbe(check, mail, server, time)
{
    // Only one command is outstanding at a time, so one tag is enough.
    private const string Tag = "ha ";

    protected override string StartTlsCommand => Tag + "STARTTLS";

    protected override string QuitCommand => Tag + "LOGOUT";

    protected override async Task<string> ReadGreetingAsync(ReplyReader reader, CancellationToken cancel)
    {
        var line = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
        if (StartsWithIgnoreCase(line, "* OK") || StartsWithIgnoreCase(line, "* PREAUTH"))
            return line;
        throw StartsWithIgnoreCase(line, "* BYE")
            ? ProbeFailure.Refused(ProbeText.ToPrintable(line))
            : ProbeFailure.Malformed($"not an IMAP greeting: {ProbeText.ToPrintable(line)}");
    }

    protected override Task SendHelloAsync(ReplyReader reader, CancellationToken cancel) => Task.CompletedTask;

    protected override Task LogInAsync(ReplyReader reader, Login login, CancellationToken cancel) =>
        SendCommandAsync(reader, $"{Tag}LOGIN {Quote(login.User)} {Quote(login.Password)}", cancel);

    protected override async Task<string> ReadReplyAsync(ReplyReader reader, CancellationToken cancel)
    {
        while (true)
        {
            var line = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
            if (StartsWithIgnoreCase(line, Tag + "OK"))
                return line;
            if (StartsWithIgnoreCase(line, Tag + "NO") || StartsWithIgnoreCase(line, Tag + "BAD"))
                throw ProbeFailure.Refused(ProbeText.ToPrintable(line[Tag.Length..]));
            // Untagged lines may come before the tagged one (RFC 9051 section 2.2.2).
            if (!StartsWithIgnoreCase(line, "* "))
                throw ProbeFailure.Malformed($"not an IMAP response: {ProbeText.ToPrintable(line)}");
        }
    }

    private static string Quote(string text) => $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";

    private static bool StartsWithIgnoreCase(string line, string start) => line.StartsWith(start, StringComparison.OrdinalIgnoreCase);
}
