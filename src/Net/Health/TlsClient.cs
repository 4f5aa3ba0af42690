using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Common;
using HaActors.Net.Files;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Health;

/// <summary>
/// Upgrades a connection to TLS and validates the server's certificate. There is one instance per probe, and it reads the CA file once.
/// </summary>
internal sealed class TlsClient
{
    private const string Expired = "the certificate has expired";

    private readonly TlsSettings _tls;
    private readonly string _name;
    private readonly TimeProvider _time;
    private readonly List<SslApplicationProtocol>? _protocols;
    private readonly Lazy<X509Certificate2Collection?> _caCertificates;
    private readonly StreamCertificate? _ownCertificate;

    // A resumed session keeps its certificate, and would hide the renewal.
    private volatile bool _hasWarned;

    /// <param name="protocol">The ALPN protocol to offer; null for none.</param>
    public TlsClient(TlsSettings tls, CheckSettings check, ProbeTarget server, TimeProvider time, SslApplicationProtocol? protocol = null)
    {
        (_tls, _name, _time) = (tls, tls.Sni ?? server.Host, time);
        _protocols = protocol is { } only ? [only] : null;
        _caCertificates = new Lazy<X509Certificate2Collection?>(ReadCaFile, LazyThreadSafetyMode.PublicationOnly);
        _ownCertificate = check.ClientCertificate is { } own ? new StreamCertificate(own, server.Certificates ?? new()) : null;
    }

    /// <summary>Performs the handshake.</summary>
    /// <param name="progress">Gets the certificate, and the warning about it.</param>
    /// <exception cref="ProbeFailure">The certificate or the CA file is invalid.</exception>
    public async Task<SslStream> HandshakeAsync(Stream inner, ProbeProgress progress, CancellationToken cancel)
    {
        var certificateError = "";
        var stream = new SslStream(inner, leaveInnerStreamOpen: false);
        try
        {
            var options = new SslClientAuthenticationOptions
            {
                // An IP address is not a valid SNI name (RFC 6066 section 3), so .NET omits the extension for it.
                TargetHost = _name,
                ApplicationProtocols = _protocols,
                AllowTlsResume = !_hasWarned,
                ClientCertificateContext = _ownCertificate?.GetContext(),
                CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
                CertificateChainPolicy = ChainPolicy.Create(_tls.Verify ? _caCertificates.Value : null),
                RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                {
                    if (certificate is X509Certificate2 seen)
                        NoteExpiry(seen, progress);
                    if (_tls.Verify)
                        certificateError = DescribeCertificateError(chain, errors, progress.Certificate);
                    return certificateError.Length == 0;
                },
            };
            await stream.AuthenticateAsClientAsync(options, cancel).ConfigureAwait(false);
            return stream;
        }
        catch (Exception) when (certificateError.Length > 0)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw new ProbeFailure(ProbeCode.L6RSP, certificateError);
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private string DescribeCertificateError(X509Chain? chain, SslPolicyErrors errors, SeenCertificate? certificate)
    {
        if (errors == SslPolicyErrors.None)
            return "";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable))
            return "no certificate";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return $"the certificate is not valid for {_name}";
        if (certificate?.NotAfter <= _time.GetUtcNow().UtcDateTime)
            return Expired;
        var reason = chain is { ChainStatus: [var first, ..] } ? first.Status.ToString() : errors.ToString();
        return $"the certificate is not trusted: {reason}";
    }

    private void NoteExpiry(X509Certificate2 seen, ProbeProgress progress)
    {
        progress.Warning = GetExpiryWarning(seen);
        progress.Certificate = new(seen.NotAfter.ToUniversalTime(), progress.Warning.Length > 0, _tls.Verify, _tls.Sni is not null);
        if (progress.Certificate.IsExpiring)
            _hasWarned = true;
    }

    private string GetExpiryWarning(X509Certificate2 seen)
    {
        if (_tls.ExpiryWarning == TimeSpan.Zero)
            return "";
        var left = seen.NotAfter.ToUniversalTime() - _time.GetUtcNow().UtcDateTime;
        // A period that the operator has chosen applies to every certificate.
        var period = _tls.ExpiryWarning == CertificateExpiry.WarningPeriod
            ? CertificateExpiry.GetWarningPeriod(seen.NotAfter.ToUniversalTime() - seen.NotBefore.ToUniversalTime())
            : _tls.ExpiryWarning;
        if (left > period)
            return "";
        if (left <= TimeSpan.Zero)
            return Expired;
        return left.Days == 0 ? "the certificate expires in less than 1 d" : $"the certificate expires in {left.Days} d";
    }

    private X509Certificate2Collection? ReadCaFile()
    {
        if (_tls.CaFile is null)
            return null;
        var caCertificates = new X509Certificate2Collection();
        try
        {
            caCertificates.ImportFromPem(PemText.Read(_tls.CaFile));
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or System.Security.Cryptography.CryptographicException)
        {
            throw new ProbeFailure(ProbeCode.L6RSP, $"ca-file {_tls.CaFile}: {error.Message}");
        }

        return caCertificates;
    }
}
