using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace HaActors.Net.Files;

/// <summary>Converts binary certificates, keys, revocation lists and PKCS #12 archives to PEM.</summary>
internal static class DerFile
{
    /// <summary>Recognizes the format by its first fields. Returns null if the content is not an ASN.1 sequence.</summary>
    public static string? TryConvertToPem(string file, byte[] content)
    {
        try
        {
            var fields = new AsnReader(content, AsnEncodingRules.BER).ReadSequence();
            if (fields.PeekTag() == Asn1Tag.ObjectIdentifier)
                throw new InputFileException(file, "it is a PKCS #7 file; convert it with openssl pkcs7 -inform DER -print_certs");
            if (fields.PeekTag() == Asn1Tag.Sequence)
                return Write(HasTimeField(fields.ReadSequence()) ? "X509 CRL" : "CERTIFICATE");
            if (fields.ReadInteger() == 3)      // RFC 7292 section 4
                return ConvertArchive(file, content);
            return Write((UniversalTagNumber)fields.PeekTag().TagValue switch
            {
                UniversalTagNumber.Integer => "RSA PRIVATE KEY",
                UniversalTagNumber.OctetString => "EC PRIVATE KEY",
                _ => "PRIVATE KEY",
            });
        }
        catch (AsnContentException)
        {
            return null;
        }

        string Write(string label) => PemEncoding.WriteString(label, content) + "\n";
    }

    // RFC 5280 sections 4.1 and 5.1: the times of a certificate are nested one level deeper than those of a revocation list.
    private static bool HasTimeField(AsnReader fields)
    {
        while (fields.HasData && fields.PeekTag() != Asn1Tag.UtcTime && fields.PeekTag() != Asn1Tag.GeneralizedTime)
            fields.ReadEncodedValue();
        return fields.HasData;
    }

    private static string ConvertArchive(string file, byte[] content)
    {
        try
        {
            var rest = X509CertificateLoader.LoadPkcs12Collection(content, password: null, X509KeyStorageFlags.Exportable).ToList();
            var next = rest.Find(certificate => certificate.HasPrivateKey);
            using var key = next?.GetRSAPrivateKey() ?? (AsymmetricAlgorithm?)next?.GetECDsaPrivateKey();
            // An archive has no order, but TLS sends each certificate before its issuer.
            var chain = new X509Certificate2Collection();
            while (next is not null && rest.Remove(next))
            {
                chain.Add(next);
                next = rest.Find(issuer => issuer.Subject == next.Issuer);
            }

            chain.AddRange(rest.ToArray());
            return $"{chain.ExportCertificatePems()}\n{key?.ExportPkcs8PrivateKeyPem()}\n";
        }
        catch (CryptographicException)
        {
            throw new InputFileException(
                file, "it is a PKCS #12 file with a password or an unsupported algorithm; convert it with openssl pkcs12 -noenc");
        }
    }
}
