using System.Collections.Immutable;
using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Certificates;

/// <summary>
/// The cluster's own CA, with its private key. It signs the certificates of frontends directly, so there is no intermediate certificate
/// that could expire. It must never reach the worker. All times are UTC.
/// </summary>
public sealed class InternalRoot
{
    private const string FormatLine = "# haactors internal CA, format 1.";
    private const string ServerAuthOid = "1.3.6.1.5.5.7.3.1";
    private const int LifetimeYears = 10;

    // Lets clients with a slow clock accept a new certificate.
    private static readonly TimeSpan Backdating = TimeSpan.FromDays(1);

    // Apple's systems accept at most 825 days.
    private static readonly TimeSpan LeafLifetime = TimeSpan.FromDays(30), RenewalAge = TimeSpan.FromDays(20);

    // Every client has to be given the next root.
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(180);

    private readonly X509Certificate2 _certificate;

    private InternalRoot(X509Certificate2 certificate)
    {
        _certificate = certificate;
        Fingerprint = Convert.ToHexStringLower(SHA256.HashData(certificate.RawData));
        NotBefore = certificate.NotBefore.ToUniversalTime();
        NotAfter = certificate.NotAfter.ToUniversalTime();
        Constraints = NameConstraints.Read(certificate);
    }

    /// <summary>The SHA-256 hash of the certificate, as browsers show it.</summary>
    public string Fingerprint { get; }

    public DateTime NotBefore { get; }

    public DateTime NotAfter { get; }

    /// <summary>Null if it can sign any name.</summary>
    public NameConstraints? Constraints { get; }

    /// <summary>The certificate without the key, for clients.</summary>
    public string PublicPem => _certificate.ExportCertificatePem();

    /// <summary>Returns the content of the file of a new root.</summary>
    public static string Generate(DateTime now, NameConstraints? constraints = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        // Trust stores confuse roots that have the same name.
        var id = Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()), 0, 8);
        var request = CreateRequest($"CN=HaActors internal root {id}", key, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        if (constraints is not null)
            request.CertificateExtensions.Add(constraints.ToExtension());
        using var root = request.CreateSelfSigned(now - Backdating, now.AddYears(LifetimeYears));
        return $"""
            {FormatLine}
            # Keep this file secret. Clients need only the output of: haactors certificate root
            {root.ExportCertificatePem()}
            {key.ExportPkcs8PrivateKeyPem()}

            """;
    }

    /// <summary>Returns null unless the text is from <see cref="Generate"/>.</summary>
    public static InternalRoot? Parse(string text)
    {
        if (!text.Contains(FormatLine, StringComparison.Ordinal))
            return null;
        try
        {
            var certificate = X509Certificate2.CreateFromPem(text, text);
            using var key = certificate.GetECDsaPrivateKey();
            var isRoot = certificate.Subject == certificate.Issuer
                && certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(each => each.CertificateAuthority)
                && certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Any();
            return isRoot && key is not null ? new InternalRoot(certificate) : null;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or AsnContentException)
        {
            return null;
        }
    }

    /// <summary>Signs a certificate with a new key. It is never valid outside the validity of the root.</summary>
    /// <param name="names">DNS names in lower case, or IP addresses.</param>
    public TlsCertificate Sign(ImmutableArray<string> names, DateTime now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        // Without a DNS name, GnuTLS would check a common name against the root's name constraints.
        var request = CreateRequest("O=HaActors internal certificate", key, X509KeyUsageFlags.DigitalSignature);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthOid)], critical: false));
        request.CertificateExtensions.Add(BuildAlternativeNames(names));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            _certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        var start = Clamp(Clamp(now) - Backdating);
        using var leaf = request.Create(_certificate, start, Clamp(Clamp(now) + LeafLifetime), RandomNumberGenerator.GetBytes(16));
        var label = $"internal:{names[0]}";
        return IssuedCertificates.Parse(new PemPair(leaf.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem())) with
        {
            ChainFile = label,
            KeyFile = label,
            Names = names,
            InternalId = $"{Fingerprint} {string.Join(' ', names)}",
        };
    }

    /// <summary>When a certificate with this start of validity is renewed.</summary>
    public static DateTime GetRenewalTime(DateTime notBefore) => notBefore + Backdating + RenewalAge;

    /// <summary>
    /// True if a certificate is old, or was signed while the clock was ahead. A clock outside the validity of the root yields no
    /// certificate that is better than the present one.
    /// </summary>
    public bool NeedsRenewal(TlsCertificate leaf, DateTime now) =>
        now == Clamp(now) && (now < leaf.NotBefore || now >= GetRenewalTime(leaf.NotBefore));

    /// <summary>Returns why clients reject this root now or soon, or null.</summary>
    public string? GetWarning(DateTime now)
    {
        if (now < NotBefore)
            return $"the internal root is not valid before {NotBefore:u}; correct the clock, or replace a root that has a wrong date";
        if (now < NotAfter - WarningPeriod)
            return null;
        return $"the internal root {(now < NotAfter ? "expires" : "expired")} on {NotAfter:u}; "
            + "if the clock is right, run haactors certificate create-root FILE and set ha.internal-ca to that file";
    }

    private static CertificateRequest CreateRequest(string subject, ECDsa key, X509KeyUsageFlags usage)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static X509Extension BuildAlternativeNames(ImmutableArray<string> names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
        {
            if (IPAddress.TryParse(name, out var address))
                builder.AddIpAddress(address);
            else
                builder.AddDnsName(name);
        }

        return builder.Build();
    }

    private DateTime Clamp(DateTime time) => new(Math.Clamp(time.Ticks, NotBefore.Ticks, NotAfter.Ticks), DateTimeKind.Utc);
}
