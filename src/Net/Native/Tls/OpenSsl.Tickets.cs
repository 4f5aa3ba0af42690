using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Tls;

// Support for session tickets that are encrypted with keys supplied by the application; see SSL_CTX_set_tlsext_ticket_key_evp_cb(3).
internal static unsafe partial class OpenSsl
{
    /// <summary>Lengths in bytes for AES-256-CBC and HMAC-SHA256, the algorithms of OpenSSL's own tickets.</summary>
    public const int TicketNameLength = 16, TicketSecretLength = 32, TicketIvLength = 16;

    /// <summary>
    /// Disables session tickets. The ticket count is also set to 0, because with <see cref="NoTickets"/> alone TLS 1.3 still sends tickets
    /// that refer to the session cache.
    /// </summary>
    public static void DisableTickets(nint context)
    {
        SetOptions(context, NoTickets);
        _ = SSL_CTX_set_num_tickets(context, 0);
    }

    /// <param name="callback">
    /// Receives the connection, key name, IV, cipher context, MAC context, and 1 to encrypt or 0 to decrypt. Returns 0 if there is no key,
    /// 1 on success, and 2 if the client should also receive a new ticket.
    /// </param>
    public static void SetTicketKeyCallback(nint context, delegate* unmanaged<nint, byte*, byte*, nint, nint, int, int> callback)
    {
        _ = SSL_CTX_set_tlsext_ticket_key_evp_cb(context, (nint)callback);
        _ = SSL_CTX_set_session_ticket_cb(
            context, 0, (nint)(delegate* unmanaged<nint, nint, nint, nuint, int, nint, int>)&OnTicketDecrypted, 0);
    }

    /// <summary>Prepares the contexts that the key callback receives. To encrypt, it also writes a random IV.</summary>
    public static bool TryUseTicketKey(
        nint cipher, nint mac, ReadOnlySpan<byte> cipherKey, ReadOnlySpan<byte> macKey, Span<byte> vector, bool encrypts)
    {
        const uint utf8String = 4;  // OSSL_PARAM_UTF8_STRING
        fixed (byte* name = "digest"u8, digest = "SHA256"u8, cipherStart = cipherKey, macStart = macKey, iv = vector)
        {
            var parameters = stackalloc Parameter[] { new(name, utf8String, digest, (nuint)"SHA256"u8.Length), default };
            return (!encrypts || RAND_bytes(iv, TicketIvLength) == 1)
                && EVP_CipherInit_ex(cipher, TicketCipher.Handle, 0, cipherStart, iv, encrypts ? 1 : 0) == 1
                && EVP_MAC_init(mac, macStart, (nuint)macKey.Length, parameters) == 1;
        }
    }

    /// <summary>The negotiated protocol version in wire format: 0x0304 for TLS 1.3.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int GetTlsVersion(nint connection) => SSL_version(connection);

    // Ignores a ticket whose client certificate has expired. Resumption verifies no certificate and issues a new ticket, so the client
    // could otherwise keep resuming forever.
    [UnmanagedCallersOnly]
    private static int OnTicketDecrypted(nint connection, nint session, nint keyName, nuint keyNameLength, int status, nint argument)
    {
        const int success = 5, successRenew = 6;                // SSL_TICKET_*
        const int ignoreRenew = 2, use = 3, useRenew = 4;       // SSL_TICKET_RETURN_*
        if (status is not (success or successRenew))
            return ignoreRenew;
        if (SSL_SESSION_get0_peer(session) is not 0 and var certificate && X509_cmp_current_time(X509_get0_notAfter(certificate)) <= 0)
            return ignoreRenew;
        return status == success ? use : useRenew;
    }

    [LibraryImport(Library)]
    private static partial int SSL_CTX_set_num_tickets(nint context, nuint count);

    [LibraryImport(Library)]
    private static partial int SSL_CTX_set_tlsext_ticket_key_evp_cb(nint context, nint callback);

    [LibraryImport(Library)]
    private static partial int SSL_CTX_set_session_ticket_cb(nint context, nint onGenerate, nint onDecrypt, nint argument);

    [LibraryImport(Library)]
    private static partial int SSL_version(nint connection);

    [LibraryImport(Library)]
    private static partial nint SSL_SESSION_get0_peer(nint session);

    [LibraryImport(Crypto)]
    private static partial nint X509_get0_notAfter(nint certificate);

    [LibraryImport(Crypto)]
    private static partial int X509_cmp_current_time(nint time);

    [LibraryImport(Crypto)]
    private static partial int RAND_bytes(byte* buffer, int length);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint EVP_CIPHER_fetch(nint library, string algorithm, string? properties);

    [LibraryImport(Crypto)]
    private static partial int EVP_CipherInit_ex(nint context, nint cipher, nint engine, byte* key, byte* iv, int encrypts);

    [LibraryImport(Crypto)]
    private static partial int EVP_MAC_init(nint context, byte* key, nuint length, Parameter* parameters);

    /// <summary>Fetched on first use. With EVP_aes_256_cbc(), OpenSSL would look the cipher up under a lock for every ticket.</summary>
    private static class TicketCipher
    {
        public static readonly nint Handle = EVP_CIPHER_fetch(0, "AES-256-CBC", null);
    }

    /// <summary>OSSL_PARAM, include/openssl/core.h.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Parameter(byte* key, uint type, void* data, nuint size)
    {
        public readonly byte* Key = key;
        public readonly uint Type = type;
        public readonly void* Data = data;
        public readonly nuint Size = size;
        public readonly nuint ReturnSize = nuint.MaxValue;
    }
}
