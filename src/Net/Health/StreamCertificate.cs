using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Health;

/// <summary>Provides the latest renewal of a configured certificate to <see cref="SslStream"/>. Thread-safe.</summary>
/// <remarks>Only the node can use it, because the worker does not load System.Net.Security.</remarks>
/// <param name="configured">Must have its <see cref="TlsCertificate.Pem"/>.</param>
public sealed class StreamCertificate(TlsCertificate configured, LiveCertificates live)
{
    private volatile Loaded? _loaded;

    /// <summary>Returns the certificate for the next handshake.</summary>
    public SslStreamCertificateContext GetContext()
    {
        var pem = live.Resolve(configured).Pem!;
        if (_loaded is { } known && known.Pem == pem)
            return known.Context;
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem.Chain);
        var context = SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(pem.Chain, pem.Key), chain, offline: true);
        _loaded = new Loaded(pem, context);
        return context;
    }

    private sealed record Loaded(PemPair Pem, SslStreamCertificateContext Context);
}
