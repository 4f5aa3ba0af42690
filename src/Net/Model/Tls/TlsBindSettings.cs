using System.Collections.Immutable;

namespace HaActors.Net.Model.Tls;

/// <summary>The TLS settings of a frontend (HAProxy <c>bind … ssl</c>).</summary>
/// <param name="Certificates">Not empty. The first is the default for a missing or unknown server name.</param>
/// <param name="Protocols">The ALPN protocols (RFC 7301) in order of preference; empty disables ALPN.</param>
/// <param name="Minimum">The lowest TLS version.</param>
/// <param name="ClientCaFile">
/// PEM file of the CAs for client certificates (HAProxy <c>ca-file</c>); null to request no client certificate.
/// </param>
/// <param name="RequiresClientCertificate">HAProxy <c>verify required</c>; otherwise <c>optional</c>.</param>
public sealed record TlsBindSettings(
    ImmutableArray<TlsCertificate> Certificates,
    ImmutableArray<string> Protocols,
    TlsVersion Minimum,
    string? ClientCaFile,
    bool RequiresClientCertificate)
{
    public TlsAlgorithms Algorithms { get; init; } = TlsAlgorithms.Modern;

    /// <summary>
    /// True if the cipher is chosen by the client's order of preference instead of the server's (HAProxy <c>prefer-client-ciphers</c>).
    /// </summary>
    public bool PrefersClientCiphers { get; init; }

    /// <summary>The handshake fails unless a certificate has the name that the client sends (HAProxy <c>strict-sni</c>).</summary>
    public bool StrictSni { get; init; }

    /// <summary>Set by the proxy for a frontend with HTTP/3, whose handshakes need more callbacks.</summary>
    public bool ServesQuic { get; init; }

    /// <summary>Clients can resume sessions with tickets. False is HAProxy's <c>no-tls-tickets</c>.</summary>
    public bool UsesTickets { get; init; } = true;

    /// <summary>Revocation lists for <see cref="ClientCaFile"/> (HAProxy <c>crl-file</c>); null: none.</summary>
    public string? ClientCrlFile { get; init; }

    /// <summary>
    /// The server names that have their own client authentication settings (like the options in an HAProxy <c>crt-list</c>).
    /// </summary>
    public ImmutableArray<NamedClientAuth> ClientAuthByName { get; init; } = [];

    /// <summary>
    /// For each server name of a site, the positions in <see cref="Certificates"/> of the site's own certificates, which take precedence.
    /// </summary>
    public ImmutableDictionary<string, ImmutableArray<int>> OwnCertificates { get; init; } = [];

    /// <summary>The ACME settings; empty if all certificates come from files.</summary>
    public IEnumerable<AcmeSettings> Acme => Certificates.Select(certificate => certificate.Acme).OfType<AcmeSettings>();

    /// <summary>The client authentication for server names that have no settings of their own.</summary>
    public ClientAuthSettings DefaultClientAuth => new(ClientCaFile, RequiresClientCertificate, ClientCrlFile);
}

/// <summary>A certificate with its chain and key, as files.</summary>
/// <param name="ChainFile">PEM file with the certificate, followed by its intermediates.</param>
/// <param name="KeyFile">PEM file of the private key; may be the same file.</param>
/// <param name="Names">Its DNS names in lower case. A leading <c>*.</c> matches one label.</param>
/// <param name="Fingerprint">A hash of the files, so that a renewed certificate changes the settings.</param>
public sealed record TlsCertificate(string ChainFile, string KeyFile, ImmutableArray<string> Names, string Fingerprint)
{
    /// <summary>The content as it was validated; null to read the files when they are needed.</summary>
    public PemPair? Pem { get; init; }

    /// <summary>Set if the certificate is obtained by ACME. Its file names are then only a label.</summary>
    public AcmeSettings? Acme { get; init; }

    /// <summary>Set if the internal root has signed it, and the same for its renewals. Its file names are then only a label.</summary>
    public string? InternalId { get; init; }

    public bool IsFromFiles => Acme is null && InternalId is null;

    /// <summary>The start of its validity, UTC.</summary>
    public DateTime NotBefore { get; init; }

    /// <summary>The expiry time of the first certificate, UTC.</summary>
    public DateTime NotAfter { get; init; } = DateTime.MaxValue;

    /// <summary>The OID of the key's algorithm. A name can have one certificate per algorithm, such as RSA and ECDSA.</summary>
    public string KeyAlgorithm { get; init; } = "";

    /// <summary>If a revision holds a copy of the certificate: that copy's content, with the paths of the original files.</summary>
    public TlsCertificate? Origin { get; init; }

    /// <summary>Whether this certificate was issued later than the other one, for at least the same names.</summary>
    public bool Renews(TlsCertificate other) =>
        (NotBefore == other.NotBefore ? NotAfter > other.NotAfter : NotBefore > other.NotBefore) && !other.Names.Except(Names).Any();

    /// <summary>The certificates of frontends, backends and health checks that come from files.</summary>
    public static IEnumerable<TlsCertificate> ListFileBased(NodeConfiguration settings) => ListProxied(settings)
        .Concat(settings.Backends.Where(each => each.Tls is null).Select(each => each.FindClientCertificate()).OfType<TlsCertificate>());

    /// <summary>The certificates from files that the proxy presents.</summary>
    public static IEnumerable<TlsCertificate> ListProxied(NodeConfiguration settings) =>
        settings.Frontends.SelectMany(frontend => frontend.Tls?.Certificates ?? []).Where(certificate => certificate.IsFromFiles)
            .Concat(settings.Backends.Select(backend => backend.Tls?.Certificate).OfType<TlsCertificate>());
}

/// <summary>A certificate chain and its private key, as PEM.</summary>
public sealed record PemPair(string Chain, string Key)
{
    /// <summary>Omits the key.</summary>
    public override string ToString() => nameof(PemPair);
}

/// <summary>Versions of TLS; the numbers are those on the wire (RFC 5246 and RFC 8446, ProtocolVersion).</summary>
public enum TlsVersion
{
    Tls12 = 0x0303,
    Tls13 = 0x0304,
}
