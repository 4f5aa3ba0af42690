using System.Collections.Immutable;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Certificates;

/// <summary>
/// Reads the certificates that a CA has issued to this cluster, which OpenSSL validated when they arrived. OpenSSL 3.0 needs 3 ms for a
/// certificate and its key, which would be most of the start of a thousand sites.
/// </summary>
public static class IssuedCertificates
{
    private const string RsaOid = "1.2.840.113549.1.1.1", EcOid = "1.2.840.10045.2.1", AlternativeNamesOid = "2.5.29.17";

    /// <summary>Has the same result as <see cref="CertificateFactory.Parse"/>, to which it leaves all that is unusual.</summary>
    public static TlsCertificate Parse(PemPair pem)
    {
        try
        {
            return TryRead(pem) ?? CertificateFactory.Parse(pem);
        }
        catch (AsnContentException)
        {
            return CertificateFactory.Parse(pem);
        }
    }

    // RFC 5280 section 4.1.
    private static TlsCertificate? TryRead(PemPair pem)
    {
        if (Decode(pem.Chain, "CERTIFICATE") is not { } certificate || Decode(pem.Key, "PRIVATE KEY") is not { } key)
            return null;
        var fields = certificate.ReadSequence();
        // The version, serial number, signature algorithm and issuer.
        for (var i = 0; i < 4; i++)
            fields.ReadEncodedValue();
        var validity = fields.ReadSequence();
        fields.ReadEncodedValue();
        var publicKey = fields.ReadSequence();
        var algorithm = publicKey.ReadSequence().ReadObjectIdentifier();
        if (!IsKeyOf(algorithm, publicKey.ReadBitString(out _), key) || ReadNames(fields) is not [_, ..] names)
            return null;
        return new TlsCertificate("", "", names, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(pem.Chain + pem.Key))))
        {
            Pem = pem,
            NotBefore = ReadTime(validity),
            NotAfter = ReadTime(validity),
            KeyAlgorithm = algorithm,
        };
    }

    /// <summary>Returns the content of the sequence in the first PEM block, or null if that has another label.</summary>
    private static AsnReader? Decode(string text, string label) => PemEncoding.TryFind(text, out var block) && text[block.Label] == label
        ? new AsnReader(Convert.FromBase64String(text[block.Base64Data]), AsnEncodingRules.DER).ReadSequence()
        : null;

    private static DateTime ReadTime(AsnReader validity) =>
        (validity.PeekTag() == Asn1Tag.UtcTime ? validity.ReadUtcTime() : validity.ReadGeneralizedTime()).UtcDateTime;

    // Compares the public parts, as OpenSSL does (RFC 5208 section 5, RFC 8017 appendix A.1, RFC 5915 section 3).
    private static bool IsKeyOf(string algorithm, byte[] publicKey, AsnReader key)
    {
        key.ReadInteger();
        if (key.ReadSequence().ReadObjectIdentifier() != algorithm || algorithm is not (RsaOid or EcOid))
            return false;
        var parts = new AsnReader(key.ReadOctetString(), AsnEncodingRules.DER).ReadSequence();
        parts.ReadInteger();
        if (algorithm == RsaOid)
        {
            var expected = new AsnReader(publicKey, AsnEncodingRules.DER).ReadSequence();
            return parts.ReadInteger() == expected.ReadInteger() && parts.ReadInteger() == expected.ReadInteger();
        }

        parts.ReadOctetString();
        if (parts.PeekTag().TagValue == 0)
            parts.ReadEncodedValue();
        return parts.ReadSequence(new Asn1Tag(TagClass.ContextSpecific, 1)).ReadBitString(out _).SequenceEqual(publicKey);
    }

    private static ImmutableArray<string> ReadNames(AsnReader fields)
    {
        for (var all = fields.ReadSequence(new Asn1Tag(TagClass.ContextSpecific, 3)).ReadSequence(); all.HasData;)
        {
            var extension = all.ReadSequence();
            if (extension.ReadObjectIdentifier() != AlternativeNamesOid)
                continue;
            if (extension.PeekTag() == Asn1Tag.Boolean)
                extension.ReadBoolean();
            var names = new X509SubjectAlternativeNameExtension(extension.ReadOctetString()).EnumerateDnsNames();
            return [.. names.Select(name => name.ToLowerInvariant())];
        }

        return [];
    }
}
