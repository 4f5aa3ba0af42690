using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Config.Syntax;
using HaActors.Net.Files;

namespace HaActors.Config.Values;

/// <summary>Reads and validates PEM files of certificates and keys (RFC 7468).</summary>
internal static class PemFile
{
    /// <summary>Returns the certificates in a file, which must contain at least one. Returns null after reporting an error.</summary>
    public static X509Certificate2Collection? ReadCertificates(ConfigReadContext reading, ConfigScalar file)
    {
        if (ReadText(reading, file) is not { } text)
            return null;
        try
        {
            var found = new X509Certificate2Collection();
            found.ImportFromPem(text);
            if (found.Count > 0)
                return found;
            var other = PemEncoding.TryFind(text, out var block) ? $", but it has a {text[block.Label]} block" : "";
            reading.Fail(file, $"must contain a certificate in PEM format{other}");
        }
        catch (CryptographicException e)
        {
            reading.Fail(file, $"must contain certificates in PEM format: {e.Message}");
        }

        return null;
    }

    /// <summary>Returns why the text is not a usable private key, or null if it is one.</summary>
    public static string? ValidateKey(string text)
    {
        if (text.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
            || text.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            return "must not be encrypted: the node cannot prompt for a passphrase";
        }

        return text.Contains("PRIVATE KEY-----", StringComparison.Ordinal) ? null : "must contain a private key in PEM format";
    }

    /// <summary>Returns the content of a file as strict PEM, or null if it cannot be read.</summary>
    public static string? ReadText(ConfigReadContext reading, ConfigScalar file)
    {
        var text = reading.ReadFile(file, name => PemText.Read(name));
        if (text is not null)
            FileEncodings.Validate(reading, file.Path, file.Text, FileEncodings.AnyLine());
        return text;
    }

    /// <summary>Returns why .NET's TLS (status pages, cluster port) cannot use a key type; null if it can.</summary>
    public static string? ValidateManagedKeyType(string algorithm) =>
        algorithm is "1.2.840.113549.1.1.1" or "1.2.840.10045.2.1"      // rsaEncryption, id-ecPublicKey
            ? null
            : "must have an RSA or ECDSA key; other types, such as Ed25519, work only in frontends and backends";
}
