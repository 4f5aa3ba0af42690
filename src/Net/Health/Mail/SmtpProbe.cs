using System.Text.RegularExpressions;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Mail;

/// <summary>
/// Checks an SMTP or LMTP server. Sends EHLO (HELO if the server does not support EHLO, LHLO for LMTP), then STARTTLS and AUTH PLAIN if
/// configured, then QUIT.
/// </summary>
internal sealed partial class SmtpProbe(CheckSettings check, MailProbeSettings mail, ProbeTarget server, TimeProvider time)
    : MailProbe(check, mail, server, time)
{
    private const string ClientLimit = "client limit";

    private bool _isRateLimited;
    private bool _demandsStartTls;

    protected override string StartTlsCommand => "STARTTLS";

    protected override string QuitCommand => "QUIT";

    /// <summary>A server that limits this node's address works, and serves the clients under their own addresses.</summary>
    protected override async Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel)
    {
        (ProbeCode, string) result;
        _demandsStartTls = false;
        try
        {
            result = await base.AttemptAsync(progress, cancel).ConfigureAwait(false);
        }
        catch (ProbeFailure failure) when (failure.ServerCode == ClientLimit)
        {
            _isRateLimited = true;
            result = (ProbeCode.L7OK, failure.Message);
        }

        progress.DemandsStartTls = _demandsStartTls;
        progress.IsRateLimited = _isRateLimited;
        if (_isRateLimited && progress.Warning.Length == 0)
            progress.Warning = "checked less often because of the server's rate limit";
        return result;
    }

    protected override async Task SendHelloAsync(ReplyReader reader, CancellationToken cancel)
    {
        if (Mail.Protocol == MailProtocol.Lmtp)
        {
            await SendCommandAsync(reader, $"LHLO {Mail.Hello}", cancel).ConfigureAwait(false);
            return;
        }

        await reader.SendLineAsync($"EHLO {Mail.Hello}", cancel).ConfigureAwait(false);
        var offersStartTls = false;
        var offersAuth = false;
        (var status, var first) = await ReadStatusAsync(reader, ReadExtension, cancel).ConfigureAwait(false);
        // Postfix ignores the TLS in a PROXY header, and then hides AUTH until STARTTLS.
        _demandsStartTls |= offersStartTls && !offersAuth;
        // RFC 5321 section 3.2: 500 and 502 mean that the server supports only HELO.
        if (status is 500 or 502)
            await SendCommandAsync(reader, $"HELO {Mail.Hello}", cancel).ConfigureAwait(false);
        else
            ExpectStatus(status, first);

        void ReadExtension(string text)
        {
            offersStartTls |= text.StartsWith("STARTTLS", StringComparison.OrdinalIgnoreCase);
            offersAuth |= text.StartsWith("AUTH", StringComparison.OrdinalIgnoreCase);
        }
    }

    protected override Task LogInAsync(ReplyReader reader, Login login, CancellationToken cancel) =>
        SendCommandAsync(reader, $"AUTH PLAIN {login.Plain}", cancel);

    protected override async Task<string> ReadReplyAsync(ReplyReader reader, CancellationToken cancel)
    {
        (var status, var first) = await ReadStatusAsync(reader, onText: null, cancel).ConfigureAwait(false);
        ExpectStatus(status, first);
        return first;
    }

    private static void ExpectStatus(int status, string line)
    {
        if (status / 100 == 4 && ClientLimitPattern().IsMatch(line))
            throw new ProbeFailure(ProbeCode.L7STS, ProbeText.ToPrintable(line)) { ServerCode = ClientLimit };
        if (status / 100 != 2)
            throw ProbeFailure.Refused(ProbeText.ToPrintable(line));
    }

    /// <summary>RFC 5321 section 4.2.1: every line but the last has a hyphen after the status.</summary>
    /// <param name="onText">Receives the text of each line after the first.</param>
    private static async Task<(int Status, string First)> ReadStatusAsync(
        ReplyReader reader, Action<string>? onText, CancellationToken cancel)
    {
        var first = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
        var status = ParseStatus(first);
        for (var line = first; line.Length > 3 && line[3] == '-';)
        {
            line = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
            if (ParseStatus(line) != status)
                throw ProbeFailure.Malformed($"two statuses in one reply: {ProbeText.ToPrintable(line)}");
            onText?.Invoke(line[Math.Min(line.Length, 4)..]);
        }

        return (status, first);
    }

    private static int ParseStatus(string line)
    {
        var fits = line.Length >= 3 && line[0] is >= '2' and <= '5' && char.IsAsciiDigit(line[1]) && char.IsAsciiDigit(line[2])
            && (line.Length == 3 || line[3] is ' ' or '-');
        if (!fits)
            throw ProbeFailure.Malformed($"not an SMTP reply: {ProbeText.ToPrintable(line)}");
        return ((line[0] - '0') * 100) + ((line[1] - '0') * 10) + (line[2] - '0');
    }

    // Postfix's replies for its limits on the connections, TLS sessions and logins of one address.
    [GeneratedRegex("too many [a-z ]{1,40} from ", RegexOptions.IgnoreCase)]
    private static partial Regex ClientLimitPattern();
}
