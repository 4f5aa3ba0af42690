using System.Net;
using System.Net.Mail;
using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Common;
using MailKit.Security;
using MimeKit;

namespace HaActors.Host.Alerts;

/// <summary>Sends one alert by mail. It uses MailKit, because the platform's client accepts no <see cref="ChainPolicy"/>.</summary>
internal sealed class AlertMailer : MailKit.Net.Smtp.SmtpClient
{
    // RFC 5321, RFC 6409 and RFC 8314.
    private const int RelayPort = 25, SubmissionPort = 587, ImplicitTlsPort = 465;

    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns the fully qualified name of this machine, as <c>hostname -f</c> does, or null if it has none.</summary>
    public static async Task<string?> FindFullHostNameAsync(CancellationToken cancel)
    {
        var name = Dns.GetHostName();
        try
        {
            if (!name.Contains('.'))
                name = (await Dns.GetHostEntryAsync(name, cancel).WaitAsync(LookupTimeout, cancel)).HostName;
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return null;
        }

        return name.Contains('.') && !name.StartsWith("localhost.", StringComparison.Ordinal) ? name : null;
    }

    /// <summary>Providers accept only the address of the account as the sender.</summary>
    public static MailAddress SelectSender(string configured, NetworkCredential? login, string? hostName)
    {
        if (configured.Length > 0)
            return new MailAddress(configured);
        return MailAddress.TryCreate(login?.UserName, out var account) ? account : new($"haactors@{hostName ?? Dns.GetHostName()}");
    }

    /// <summary>Connects and logs in. A login is sent only over TLS.</summary>
    public async Task OpenAsync(Uri server, NetworkCredential? login, CancellationToken cancel)
    {
        var (security, defaultPort) = server switch
        {
            { Scheme: "smtps" } or { Scheme: "smtp", Port: ImplicitTlsPort } => (SecureSocketOptions.SslOnConnect, ImplicitTlsPort),
            { Scheme: "smtp" } when login is null => (SecureSocketOptions.None, RelayPort),
            _ => (SecureSocketOptions.StartTls, SubmissionPort),
        };
        var endpoint = new DnsEndPoint(server.IdnHost, server.Port > 0 ? server.Port : defaultPort);
        CheckCertificateRevocation = false;
        var stream = (NetworkStream)await AlertAttempt.ConnectAsync(endpoint, cancel);

        // A client without a full name greets with its address (RFC 5321 section 4.1.4).
        LocalDomain ??= $"{new IPAddress(((IPEndPoint)stream.Socket.LocalEndPoint!).Address.GetAddressBytes())}";
        await ConnectAsync(stream, endpoint.Host, endpoint.Port, security, cancel);
        if (login is not null)
            await AuthenticateAsync(login, cancel);
    }

    public async Task SubmitAsync(MailAddress sender, MailAddress recipient, Alert alert, CancellationToken cancel)
    {
        using var mail = new MimeMessage { Subject = $"[HaActors] {alert.Title}", Body = new TextPart("plain") { Text = alert.Message } };
        mail.From.Add((MailboxAddress)sender);
        mail.To.Add((MailboxAddress)recipient);
        mail.Headers["Auto-Submitted"] = "auto-generated";
        await SendAsync(new MailKit.SendRequest(mail), cancel);

        // The server has accepted the mail, so a missing reply to QUIT must not cause a repetition.
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await DisconnectAsync(quit: true, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
        string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback)
    {
        var options = base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback);
        options.CertificateChainPolicy = ChainPolicy.Create();
        return options;
    }
}
