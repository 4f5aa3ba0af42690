using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Common;
using HaActors.Net.Files;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Admin.Web;

/// <summary>The certificate of the status pages, reloaded when its file changes. Thread-safe.</summary>
/// <param name="files">Already validated, so the files are usable at startup.</param>
internal sealed class PageCertificate(TlsCertificate files)
{
    private readonly Lock _lock = new();
    private DateTime _lastWriteTime;
    private SslServerAuthenticationOptions? _options;

    /// <summary>The options for the next handshake. If a renewed file is unusable, the previous certificate stays active.</summary>
    public SslServerAuthenticationOptions Options
    {
        get
        {
            lock (_lock)
            {
                var written = File.GetLastWriteTimeUtc(files.ChainFile);
                if (_options is not null && written == _lastWriteTime)
                    return _options;
                try
                {
                    _options = Load();
                    _lastWriteTime = written;
                }
                catch (Exception e) when (_options is not null
                    && e is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
                {
                    // The file may be partly written. The next handshake retries.
                }

                return _options!;
            }
        }
    }

    private SslServerAuthenticationOptions Load()
    {
        var chain = PemText.ReadCertificates(files.ChainFile);
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(
                X509Certificate2.CreateFromPem(PemText.Read(files.ChainFile), PemText.Read(files.KeyFile)), chain, offline: true),
            CertificateChainPolicy = ChainPolicy.Create(),
        };
    }
}
