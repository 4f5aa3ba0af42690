using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native.Tls;

namespace HaActors.Net.Certificates;

/// <summary>Parses certificates, and creates the keys, requests and self-signed certificates that ACME needs.</summary>
public static class CertificateFactory
{
    // Clients reject it whatever its names, so all pending certificates share one. Creating and loading it takes milliseconds.
    private static readonly Lazy<TlsCertificate> Placeholder = new(() =>
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = CreateSelfSigned(key);
        return Parse(new PemPair(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()));
    });

    /// <exception cref="CryptographicException">The text is malformed, or the key is not that of the first certificate.</exception>
    public static TlsCertificate Parse(PemPair pem, string chainFile = "", string keyFile = "")
    {
        try
        {
            using var leaf = X509Certificate2.CreateFromPem(pem.Chain);
            if (OpenSsl.CheckKey(pem) is { } reason)
                throw new CryptographicException(reason);
            var fingerprint = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(pem.Chain + pem.Key)));
            return new TlsCertificate(chainFile, keyFile, NamesOf(leaf), fingerprint)
            {
                Pem = pem,
                NotBefore = leaf.NotBefore.ToUniversalTime(),
                NotAfter = leaf.NotAfter.ToUniversalTime(),
                KeyAlgorithm = leaf.GetKeyAlgorithm(),
            };
        }
        catch (ArgumentException error)
        {
            throw new CryptographicException(error.Message, error);
        }
    }

    public static bool IsKeyOf(X509Certificate2 certificate, string keyPem) =>
        OpenSsl.CheckKey(new PemPair(certificate.ExportCertificatePem(), keyPem)) is null;

    /// <summary>The subject alternative names in lower case, or the subject if there are none (RFC 9525).</summary>
    public static ImmutableArray<string> NamesOf(X509Certificate2 certificate) =>
    [
        .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(extension => extension.EnumerateDnsNames())
            .DefaultIfEmpty(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false))
            .Select(name => name.ToLowerInvariant()),
    ];

    /// <summary>
    /// Returns a self-signed certificate that lets a frontend listen before the CA has issued the real one. Its expiry is not monitored.
    /// </summary>
    public static TlsCertificate CreatePlaceholder(AcmeSettings acme)
    {
        var label = $"acme:{acme.Names[0]}";
        return Placeholder.Value with { ChainFile = label, KeyFile = label, Names = acme.Names, Acme = acme, NotAfter = DateTime.MaxValue };
    }

    /// <summary>A new key as PEM: RSA 2048 or ECDSA P-256, or if it is large, RSA 3072 or P-384.</summary>
    public static string GenerateKeyPem(bool isRsa, bool isLarge = false)
    {
        var (bits, curve) = isLarge ? (3072, ECCurve.NamedCurves.nistP384) : (2048, ECCurve.NamedCurves.nistP256);
        using AsymmetricAlgorithm key = isRsa ? RSA.Create(bits) : ECDsa.Create(curve);
        return key.ExportPkcs8PrivateKeyPem();
    }

    /// <summary>A PKCS #10 request, as DER.</summary>
    public static byte[] CreateSigningRequest(AcmeSettings acme, string keyPem)
    {
        using AsymmetricAlgorithm key = acme.UsesRsa ? RSA.Create() : ECDsa.Create();
        key.ImportFromPem(keyPem);
        var request = key is RSA rsa
            ? new CertificateRequest("", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest("", (ECDsa)key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(BuildSanExtension(acme.Names));
        return request.CreateSigningRequest();
    }

    /// <summary>The response to a TLS-ALPN-01 challenge (RFC 8737 section 3), as DER.</summary>
    internal static (byte[] Certificate, byte[] Key) ForChallenge(string name, string keyAuthorization)
    {
        const string acmeIdentifier = "1.3.6.1.5.5.7.1.31";
        const byte octetString = 4;
        byte[] digest = [octetString, SHA256.HashSizeInBytes, .. SHA256.HashData(Encoding.ASCII.GetBytes(keyAuthorization))];
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = CreateSelfSigned(key, BuildSanExtension([name]), new X509Extension(acmeIdentifier, digest, critical: true));
        return (certificate.RawData, key.ExportECPrivateKey());
    }

    private static X509Certificate2 CreateSelfSigned(ECDsa key, params X509Extension[] extensions)
    {
        var request = new CertificateRequest("CN=HaActors temporary certificate", key, HashAlgorithmName.SHA256);
        foreach (var extension in extensions)
            request.CertificateExtensions.Add(extension);
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
    }

    private static X509Extension BuildSanExtension(IEnumerable<string> names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
            builder.AddDnsName(name);
        return builder.Build();
    }
}
