using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Tls;

// Trusted CAs and revocation lists from PEM text. Each public method returns null on success, otherwise the reason.
internal static partial class OpenSsl
{
    public static string? UseSystemCas(nint context)
    {
        ERR_clear_error();
        return SSL_CTX_set_default_verify_paths(context) == 1 ? null : ReadErrorReason();
    }

    /// <param name="pem">May also contain revocation lists, which apply only after <see cref="UseRevocationLists"/>.</param>
    /// <param name="sendCaNames">Whether to send the CA names to clients in the certificate request.</param>
    public static string? UseTrustedCas(nint context, string pem, bool sendCaNames)
    {
        var store = SSL_CTX_get_cert_store(context);
        var reason = AddEach(pem, "CERTIFICATE", source =>
        {
            var ca = PEM_read_bio_X509_AUX(source, 0, 0, "");
            var isAdded = ca != 0 && X509_STORE_add_cert(store, ca) == 1 && (!sendCaNames || SSL_CTX_add_client_CA(context, ca) == 1);
            X509_free(ca);
            return isAdded;
        });
        return reason ?? (CountBlocks(pem, "X509 CRL") > 0 ? AddRevocationLists(store, pem) : null);
    }

    /// <summary>
    /// Rejects revoked certificates. As in HAProxy, every CA in a chain needs a current list. Certificates in the text are not trusted.
    /// </summary>
    public static string? UseRevocationLists(nint context, string pem)
    {
        const nuint checkWholeChain = 0x4 | 0x8;    // X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL
        var store = SSL_CTX_get_cert_store(context);
        return AddRevocationLists(store, pem) ?? (X509_STORE_set_flags(store, checkWholeChain) == 1 ? null : ReadErrorReason());
    }

    private static string? AddRevocationLists(nint store, string pem) => AddEach(pem, "X509 CRL", source =>
    {
        var list = PEM_read_bio_X509_CRL(source, 0, 0, "");
        var isAdded = list != 0 && X509_STORE_add_crl(store, list) == 1;
        X509_CRL_free(list);
        return isAdded;
    });

    // OpenSSL returns the same value for a damaged block as for the end of the text, so the blocks are counted first.
    private static string? AddEach(string pem, string label, Func<nint, bool> addNext)
    {
        var count = CountBlocks(pem, label);
        if (count == 0)
            return $"it has no {label} block";
        ERR_clear_error();
        return ReadThroughBio(pem, source => Enumerable.Repeat(source, count).All(addNext)) ? null : ReadErrorReason();
    }

    private static int CountBlocks(string pem, string label) => pem.AsSpan().Count($" {label}-----") / 2;

    [LibraryImport(Library)]
    private static partial nint SSL_CTX_get_cert_store(nint context);

    [LibraryImport(Library)]
    private static partial int SSL_CTX_add_client_CA(nint context, nint certificate);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint PEM_read_bio_X509_AUX(nint source, nint reuse, nint callback, string password);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint PEM_read_bio_X509_CRL(nint source, nint reuse, nint callback, string password);

    [LibraryImport(Crypto)]
    private static partial int X509_STORE_add_cert(nint store, nint certificate);

    [LibraryImport(Crypto)]
    private static partial int X509_STORE_add_crl(nint store, nint list);

    [LibraryImport(Crypto)]
    private static partial int X509_STORE_set_flags(nint store, nuint flags);

    [LibraryImport(Crypto)]
    private static partial void X509_CRL_free(nint list);
}
