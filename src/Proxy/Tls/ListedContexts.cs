using System.Runtime.CompilerServices;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Tls;

/// <summary>
/// The contexts of a frontend's listed names. Each is loaded by its first handshake, and freed after its certificate has been replaced.
/// Thread-safe.
/// </summary>
internal sealed class ListedContexts(string frontend, TlsBindSettings settings, TicketKeyRing keys, LiveCertificates live)
{
    private readonly ConditionalWeakTable<TlsCertificate, CertificateContext> _contexts = [];
    private readonly TlsBindSettings _options = settings with { Certificates = [], OwnCertificates = [] };

    // Handles the callbacks of all these contexts, because a connection can outlive the one that it has used.
    private CertificateContext? _handler;

    public bool Contains(ReadOnlySpan<byte> serverName) => live.Listed.TryFind(serverName, out var host) && host.Frontend == frontend;

    /// <summary>Returns null if the name is not listed, or has no certificate yet.</summary>
    public CertificateContext? Find(ReadOnlySpan<byte> serverName)
    {
        if (!live.Listed.TryFind(serverName, out var host) || host.Frontend != frontend || host.Certificate is not { } certificate)
            return null;
        return _contexts.TryGetValue(certificate, out var context) ? context : _contexts.GetOrAdd(certificate, Load(certificate));
    }

    private CertificateContext Load(TlsCertificate certificate)
    {
        var handler = LazyInitializer.EnsureInitialized(ref _handler, () => new(frontend, [], _options, keys, live));
        return new CertificateContext(frontend, [certificate], _options, keys, live, handler);
    }
}
