using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Config.Credentials;
using HaActors.Net.Common;
using HaActors.Net.Files;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Nodes;

/// <summary>
/// The <c>ha.cluster.tls</c> block. The files are reread for every actor system, so that a renewed certificate takes effect.
/// </summary>
/// <param name="Certificate">PEM file with the node's certificate.</param>
/// <param name="Key">PEM file with its private key.</param>
/// <param name="Authorities">PEM file with the only trusted CAs.</param>
/// <param name="VerifyAddress">Whether a peer's certificate must contain its IP address.</param>
public sealed record ClusterTls(string Certificate, string Key, string Authorities, bool VerifyAddress)
{
    private const string TlsServer = "1.3.6.1.5.5.7.3.1";   // RFC 5280 section 4.2.1.12: id-kp-serverAuth
    private const string TlsClient = "1.3.6.1.5.5.7.3.2";   // id-kp-clientAuth

    /// <summary>Loads the certificate with its private key.</summary>
    /// <exception cref="CryptographicException">The key does not match the certificate.</exception>
    public X509Certificate2 Load() => X509Certificate2.CreateFromPem(PemText.Read(Certificate), PemText.Read(Key));

    /// <summary>Creates this node's identity and the validation for peer certificates.</summary>
    /// <exception cref="CryptographicException">The key does not match the certificate.</exception>
    internal PeerIdentity CreateIdentity()
    {
        var caCertificates = PemText.ReadCertificates(Authorities);
        return new PeerIdentity(Load(), (presented, address) => Validate(presented, caCertificates, Authorities)
            ?? (VerifyAddress && (address is null || !presented.MatchesHostname(address.ToString()))
                ? $"must list {address} as an IP subjectAltName when verify-address = true"
                : null));
    }

    /// <summary>
    /// Returns the reason why peers would reject a certificate, or null if it is valid. The reason is a sentence fragment that the caller
    /// appends to the certificate's name.
    /// </summary>
    /// <param name="caFile">The CA file, for the message.</param>
    public static string? Validate(X509Certificate2 certificate, X509Certificate2Collection caCertificates, string caFile)
    {
        var now = DateTime.UtcNow;
        if (now > certificate.NotAfter.ToUniversalTime())
            return $"must be valid: it expired on {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} UTC";
        if (now < certificate.NotBefore.ToUniversalTime())
            return $"must be valid: it is not valid before {certificate.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} UTC";
        using var chain = new X509Chain { ChainPolicy = ChainPolicy.Create(caCertificates) };
        // Build the chain without the intermediate certificates from the certificate file. Those are not sent to peers, so peers cannot use
        // them either.
        if (!chain.Build(certificate))
            return $"must be issued by a CA in {caFile}: {string.Join(", ", chain.ChainStatus.Select(s => s.Status).Distinct())}";
        var usages = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .SelectMany(e => e.EnhancedKeyUsages.Cast<Oid>())
            .Select(o => o.Value)
            .ToArray();
        return usages.Length == 0 || (usages.Contains(TlsServer) && usages.Contains(TlsClient))
            ? null
            : "must be valid for TLS servers and TLS clients (extendedKeyUsage serverAuth, clientAuth): every node is both";
    }

    public bool KeyMatchesCertificate()
    {
        try
        {
            using var certificate = Load();
            return certificate.HasPrivateKey;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Whether the certificate contains the address, as <see cref="VerifyAddress"/> requires.</summary>
    public bool MatchesAddress(IPAddress address)
    {
        using var certificate = X509Certificate2.CreateFromPem(PemText.Read(Certificate));
        return certificate.MatchesHostname(address.ToString());
    }

    /// <summary>The expiry of the loaded certificate.</summary>
    /// <param name="node">The name of this node.</param>
    public CertificateExpiry ExpiryOf(X509Certificate2 loaded, string node) =>
        new("ha.cluster.tls.certificate", node, Certificate, loaded.NotAfter.ToUniversalTime(), "renew it and restart the node");
}
