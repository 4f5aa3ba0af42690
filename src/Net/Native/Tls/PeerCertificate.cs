using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Tls;

/// <summary>Reads details of a client's TLS connection, to pass on to backend servers.</summary>
internal static unsafe partial class PeerCertificate
{
    private const string Library = "libssl.so.3";
    private const string Crypto = "libcrypto.so.3";
    private const int CommonName = 13;      // NID_commonName, include/openssl/obj_mac.h

    /// <summary>The negotiated protocol version, such as <c>TLSv1.3</c>.</summary>
    public static ReadOnlySpan<byte> GetTlsVersion(nint connection) =>
        MemoryMarshal.CreateReadOnlySpanFromNullTerminated(SSL_get_version(connection));

    /// <summary>The name of the negotiated cipher, such as <c>TLS_AES_256_GCM_SHA384</c>.</summary>
    public static ReadOnlySpan<byte> GetCipherName(nint connection) =>
        MemoryMarshal.CreateReadOnlySpanFromNullTerminated(SSL_CIPHER_get_name(SSL_get_current_cipher(connection)));

    /// <summary>True if the session was resumed, so the client presented its certificate only on an earlier connection.</summary>
    public static bool IsSessionResumed(nint connection) => SSL_session_reused(connection) == 1;

    /// <summary>True if the peer has sent a certificate, in this handshake or in the one that it resumed.</summary>
    public static bool Exists(nint connection)
    {
        var certificate = SSL_get1_peer_certificate(connection);
        if (certificate != 0)
            X509_free(certificate);
        return certificate != 0;
    }

    /// <summary>Returns the peer's certificate in DER; empty if there is none.</summary>
    public static byte[] Export(nint connection)
    {
        var certificate = SSL_get1_peer_certificate(connection);
        if (certificate == 0)
            return [];
        var bytes = new byte[Math.Max(i2d_X509(certificate, null), 0)];
        fixed (byte* start = bytes)
        {
            var next = start;
            _ = i2d_X509(certificate, &next);
        }

        X509_free(certificate);
        return bytes;
    }

    /// <summary>Verifies the client's certificate again, with the CAs and revocation lists of a context.</summary>
    public static bool IsTrustedBy(nint connection, nint trust)
    {
        var certificate = SSL_get1_peer_certificate(connection);
        var check = X509_STORE_CTX_new();
        var isTrusted = certificate != 0 && check != 0
            && X509_STORE_CTX_init(check, SSL_CTX_get_cert_store(trust), certificate, SSL_get_peer_cert_chain(connection)) == 1
            && X509_STORE_CTX_set_default(check, "ssl_client") == 1
            && X509_verify_cert(check) == 1;
        X509_STORE_CTX_free(check);
        X509_free(certificate);
        ERR_clear_error();
        return isTrusted;
    }

    /// <summary>The result of certificate verification; 0 means success.</summary>
    public static int GetVerifyResult(nint connection) => (int)SSL_get_verify_result(connection);

    /// <summary>Reads the certificate's common name.</summary>
    /// <param name="destination">Must have room for a terminating zero.</param>
    /// <returns>The length in bytes; null if there is no certificate.</returns>
    public static int? ReadCommonName(nint connection, Span<byte> destination)
    {
        var certificate = SSL_get1_peer_certificate(connection);
        if (certificate == 0)
            return null;
        fixed (byte* start = destination)
        {
            var length = X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), CommonName, start, destination.Length);
            X509_free(certificate);
            return Math.Max(length, 0);
        }
    }

    [LibraryImport(Library)]
    private static partial byte* SSL_get_version(nint connection);

    [LibraryImport(Library)]
    private static partial nint SSL_get_current_cipher(nint connection);

    [LibraryImport(Library)]
    private static partial byte* SSL_CIPHER_get_name(nint cipher);

    [LibraryImport(Library)]
    private static partial int SSL_session_reused(nint connection);

    [LibraryImport(Library)]
    private static partial nint SSL_get_verify_result(nint connection);

    [LibraryImport(Library)]
    private static partial nint SSL_get1_peer_certificate(nint connection);

    [LibraryImport(Crypto)]
    private static partial int i2d_X509(nint certificate, byte** output);

    [LibraryImport(Crypto)]
    private static partial nint X509_get_subject_name(nint certificate);

    [LibraryImport(Crypto)]
    private static partial int X509_NAME_get_text_by_NID(nint name, int field, byte* text, int size);

    [LibraryImport(Crypto)]
    private static partial void X509_free(nint certificate);

    [LibraryImport(Library)]
    private static partial nint SSL_get_peer_cert_chain(nint connection);

    [LibraryImport(Library)]
    private static partial nint SSL_CTX_get_cert_store(nint context);

    [LibraryImport(Crypto)]
    private static partial nint X509_STORE_CTX_new();

    [LibraryImport(Crypto)]
    private static partial int X509_STORE_CTX_init(nint check, nint store, nint certificate, nint chain);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int X509_STORE_CTX_set_default(nint check, string purpose);

    [LibraryImport(Crypto)]
    private static partial int X509_verify_cert(nint check);

    [LibraryImport(Crypto)]
    private static partial void X509_STORE_CTX_free(nint check);

    [LibraryImport(Crypto)]
    private static partial void ERR_clear_error();
}
