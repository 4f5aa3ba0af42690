using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Native.Tls;

// Certificates and keys from memory.
internal static unsafe partial class OpenSsl
{
    /// <returns>Null on success, otherwise OpenSSL's reason.</returns>
    public static string? UseCertificate(nint context, TlsCertificate certificate)
    {
        if (certificate.Pem is not { } pem)
            return UseCertificate(context, certificate.ChainFile, certificate.KeyFile);
        ERR_clear_error();
        var isLoaded = ReadThroughBio(pem.Chain, source => TryUseChain(context, source))
            && ReadThroughBio(pem.Key, source => TryUseKey(context, source))
            && SSL_CTX_check_private_key(context) == 1;
        return isLoaded ? null : ReadErrorReason();
    }

    /// <summary>Compares a private key with the first certificate of a chain. Unlike .NET, OpenSSL knows Ed25519 and RSA-PSS.</summary>
    /// <returns>Null if they match, otherwise the reason.</returns>
    public static string? CheckKey(PemPair pem)
    {
        nint certificate = 0, key = 0;
        try
        {
            if (!ReadThroughBio(pem.Chain, source => (certificate = PEM_read_bio_X509(source, 0, 0, "")) != 0))
                return "the first certificate is damaged";
            if (!ReadThroughBio(pem.Key, source => (key = PEM_read_bio_PrivateKey(source, 0, 0, "")) != 0))
                return "the private key is damaged, or of a type that OpenSSL cannot read";
            return X509_check_private_key(certificate, key) == 1 ? null : "the private key does not match the first certificate";
        }
        finally
        {
            X509_free(certificate);
            EVP_PKEY_free(key);
            ERR_clear_error();
        }
    }

    /// <summary>Replaces the certificates of one handshake with an ECDSA certificate. Both arguments are DER.</summary>
    public static bool TryReplaceCertificate(nint connection, ReadOnlySpan<byte> certificate, ReadOnlySpan<byte> key)
    {
        const int ecKey = 408;      // EVP_PKEY_EC
        SSL_certs_clear(connection);
        fixed (byte* certificateStart = certificate, keyStart = key)
        {
            return SSL_use_certificate_ASN1(connection, certificateStart, certificate.Length) == 1
                && SSL_use_PrivateKey_ASN1(ecKey, connection, keyStart, key.Length) == 1;
        }
    }

    /// <summary>The length-prefixed ALPN protocols in the ClientHello, or empty. Only valid during the ClientHello callback.</summary>
    public static ReadOnlySpan<byte> ClientHelloProtocols(nint connection)
    {
        const int alpnExtension = 16, listStart = 2;    // RFC 7301 section 3.1
        byte* start;
        nuint length;
        return SSL_client_hello_get0_ext(connection, alpnExtension, &start, &length) == 1 && length >= listStart
            ? new ReadOnlySpan<byte>(start, (int)length)[listStart..]
            : default;
    }

    private static bool ReadThroughBio(string text, Func<nint, bool> read)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        fixed (byte* start = bytes)
        {
            var source = BIO_new_mem_buf(start, bytes.Length);
            var result = source != 0 && read(source);
            _ = BIO_free(source);
            return result;
        }
    }

    private static bool TryUseChain(nint context, nint source)
    {
        const int addChainCertificate = 89;     // SSL_CTRL_CHAIN_CERT; with argument 1 the context takes its own reference
        var count = 0;
        while (PEM_read_bio_X509(source, 0, 0, "") is not 0 and var certificate)
        {
            var isUsed = count++ == 0
                ? SSL_CTX_use_certificate(context, certificate) == 1
                : SSL_CTX_ctrl(context, addChainCertificate, 1, (void*)certificate) == 1;
            X509_free(certificate);
            if (!isUsed)
                return false;
        }

        // Reaching the end of the PEM text is reported by OpenSSL as an error, which is harmless if a certificate has been read.
        if (count > 0)
            ERR_clear_error();
        return count > 0;
    }

    private static bool TryUseKey(nint context, nint source)
    {
        // Without the empty password, OpenSSL would prompt on the terminal for an encrypted key.
        var key = PEM_read_bio_PrivateKey(source, 0, 0, "");
        var isUsed = key != 0 && SSL_CTX_use_PrivateKey(context, key) == 1;
        EVP_PKEY_free(key);
        return isUsed;
    }

    [LibraryImport(Crypto)]
    private static partial nint BIO_new_mem_buf(byte* start, int length);

    [LibraryImport(Crypto)]
    private static partial int BIO_free(nint source);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint PEM_read_bio_X509(nint source, nint reuse, nint callback, string password);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint PEM_read_bio_PrivateKey(nint source, nint reuse, nint callback, string password);

    [LibraryImport(Crypto)]
    private static partial void X509_free(nint certificate);

    [LibraryImport(Crypto)]
    private static partial void EVP_PKEY_free(nint key);

    [LibraryImport(Crypto)]
    private static partial int X509_check_private_key(nint certificate, nint key);

    [LibraryImport(Library)]
    private static partial int SSL_CTX_use_certificate(nint context, nint certificate);

    [LibraryImport(Library)]
    private static partial int SSL_CTX_use_PrivateKey(nint context, nint key);

    [LibraryImport(Library)]
    private static partial void SSL_certs_clear(nint connection);

    [LibraryImport(Library)]
    private static partial int SSL_use_certificate_ASN1(nint connection, byte* start, int length);

    [LibraryImport(Library)]
    private static partial int SSL_use_PrivateKey_ASN1(int type, nint connection, byte* start, nint length);
}
