using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Mail;

/// <summary>The steps common to the mail protocols: greeting, TLS, optional login and quit.</summary>
internal abstract partial class MailProbe : Probe
{
    private readonly TlsClient? _tls;

    protected MailProbe(CheckSettings check, MailProbeSettings mail, ProbeTarget server, TimeProvider time)
        : base(check, server, time)
    {
        Mail = mail;
        _tls = mail.Tls is null ? null : new TlsClient(mail.Tls, check, server, time);
    }

    protected MailProbeSettings Mail { get; }

    /// <summary>Reads one reply, which may have several lines.</summary>
    /// <returns>Its first line.</returns>
    /// <exception cref="ProbeFailure">The reply is malformed or negative.</exception>
    protected abstract Task<string> ReadReplyAsync(ReplyReader reader, CancellationToken cancel);

    /// <summary>Runs after the greeting, and again after TLS starts.</summary>
    protected abstract Task SendHelloAsync(ReplyReader reader, CancellationToken cancel);

    protected abstract Task LogInAsync(ReplyReader reader, Login login, CancellationToken cancel);

    protected abstract string StartTlsCommand { get; }

    protected abstract string QuitCommand { get; }

    protected sealed override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (Mail.Use == TlsUse.Implicit)
            await connection.StartTlsAsync(_tls!, cancel).ConfigureAwait(false);
        var reader = new ReplyReader(connection);
        connection.QuitMessage = Encoding.ASCII.GetBytes($"{QuitCommand}\r\n");
        var greeting = await ReadGreetingAsync(reader, cancel).ConfigureAwait(false);
        await SendHelloAsync(reader, cancel).ConfigureAwait(false);
        if (Mail.Use == TlsUse.StartTls)
        {
            await SendCommandAsync(reader, StartTlsCommand, cancel).ConfigureAwait(false);
            // Plaintext data must not be treated as received over TLS (CVE-2011-0411).
            if (reader.HasBufferedData)
                throw ProbeFailure.Malformed("unexpected data before the TLS handshake");
            await connection.StartTlsAsync(_tls!, cancel).ConfigureAwait(false);
            await SendHelloAsync(reader, cancel).ConfigureAwait(false);
        }

        try
        {
            if (Mail.Login is { } login)
                await LogInAsync(reader, login, cancel).ConfigureAwait(false);
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS && !ServerFaultPattern().IsMatch(failure.Message))
        {
            throw ProbeFailure.Refused(failure.Message, RefusalKind.Account);
        }

        return (ProbeCode.L7OK, greeting);
    }

    protected virtual Task<string> ReadGreetingAsync(ReplyReader reader, CancellationToken cancel) => ReadReplyAsync(reader, cancel);

    protected async Task<string> SendCommandAsync(ReplyReader reader, string command, CancellationToken cancel)
    {
        await reader.SendLineAsync(command, cancel).ConfigureAwait(false);
        return await ReadReplyAsync(reader, cancel).ConfigureAwait(false);
    }

    // Login errors that affect every user: status 4xx of SMTP, and the response codes of IMAP (RFC 5530) and POP3 (RFC 3206).
    [GeneratedRegex(@"^4|\[(UNAVAILABLE|SERVERBUG|SYS/)", RegexOptions.IgnoreCase)]
    private static partial Regex ServerFaultPattern();
}
