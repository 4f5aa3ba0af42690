using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Mail;

/// <summary>POP3: STLS, USER and PASS, QUIT.</summary>
internal sealed class Pop3Probe(CheckSettings check, MailProbeSettings mail, ProbeTarget server, TimeProvider time)
    : MailProbe(check, mail, server, time)
{
    protected override string StartTlsCommand => "STLS";

    protected override string QuitCommand => "QUIT";

    protected override Task SendHelloAsync(ReplyReader reader, CancellationToken cancel) => Task.CompletedTask;

    protected override async Task LogInAsync(ReplyReader reader, Login login, CancellationToken cancel)
    {
        await SendCommandAsync(reader, $"USER {login.User}", cancel).ConfigureAwait(false);
        await SendCommandAsync(reader, $"PASS {login.Password}", cancel).ConfigureAwait(false);
    }

    protected override async Task<string> ReadReplyAsync(ReplyReader reader, CancellationToken cancel)
    {
        var line = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
        if (line.StartsWith("+OK", StringComparison.Ordinal))
            return line;
        throw line.StartsWith("-ERR", StringComparison.Ordinal)
            ? ProbeFailure.Refused(ProbeText.ToPrintable(line))
            : ProbeFailure.Malformed($"not a POP3 response: {ProbeText.ToPrintable(line)}");
    }
}
