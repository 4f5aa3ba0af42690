using System.Runtime.InteropServices;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Native.Tls;

// Configures algorithms and revocation lists. The same calls serve TLS clients and TLS servers.
internal static unsafe partial class OpenSsl
{
    /// <returns>Null on success, otherwise OpenSSL's reason.</returns>
    public static string? UseAlgorithms(nint context, TlsAlgorithms algorithms)
    {
        const int setGroupsList = 92;   // SSL_CTRL_SET_GROUPS_LIST
        ERR_clear_error();
        if (algorithms.Ciphers.Length > 0 && SSL_CTX_set_cipher_list(context, algorithms.Ciphers) != 1)
            return ReadErrorReason();
        if (algorithms.CipherSuites.Length > 0 && SSL_CTX_set_ciphersuites(context, algorithms.CipherSuites) != 1)
            return ReadErrorReason();
        return algorithms.Groups.Length > 0 && SetText(context, setGroupsList, 0, algorithms.Groups) != 1 ? ReadErrorReason() : null;
    }

    /// <summary>Enables OpenSSL's built-in DH parameters. Without parameters a server silently skips the DHE ciphers in its list.</summary>
    public static void UseAutomaticDhParameters(nint context)
    {
        const int setDhAuto = 118;      // SSL_CTRL_SET_DH_AUTO
        _ = SSL_CTX_ctrl(context, setDhAuto, 1, null);
    }

    /// <summary>
    /// Loads CRLs and rejects revoked certificates. As in HAProxy, every CA in a chain needs a current CRL. Any certificates in the file
    /// are not added as trusted CAs.
    /// </summary>
    /// <param name="file">One or more lists in PEM form, or one in DER form.</param>
    /// <returns>Null on success, otherwise OpenSSL's reason.</returns>
    public static string? UseRevocationLists(nint context, string file)
    {
        const int derFile = 2;                      // X509_FILETYPE_ASN1
        const nuint checkWholeChain = 0x4 | 0x8;    // X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL
        ERR_clear_error();
        var store = SSL_CTX_get_cert_store(context);
        var lookup = X509_STORE_add_lookup(store, X509_LOOKUP_file());
        if (lookup == 0 || (X509_load_crl_file(lookup, file, PemFile) <= 0 && X509_load_crl_file(lookup, file, derFile) <= 0))
            return ReadErrorReason();
        ERR_clear_error();
        return X509_STORE_set_flags(store, checkWholeChain) == 1 ? null : ReadErrorReason();
    }

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SSL_CTX_set_cipher_list(nint context, string list);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SSL_CTX_set_ciphersuites(nint context, string list);

    [LibraryImport(Library, EntryPoint = "SSL_CTX_ctrl", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint SetText(nint context, int command, nint number, string text);

    [LibraryImport(Library)]
    private static partial nint SSL_CTX_get_cert_store(nint context);

    [LibraryImport(Crypto)]
    private static partial nint X509_LOOKUP_file();

    [LibraryImport(Crypto)]
    private static partial nint X509_STORE_add_lookup(nint store, nint method);

    [LibraryImport(Crypto, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int X509_load_crl_file(nint lookup, string file, int type);

    [LibraryImport(Crypto)]
    private static partial int X509_STORE_set_flags(nint store, nuint flags);
}
