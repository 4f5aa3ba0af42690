using System.Runtime.InteropServices;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Native.Tls;

// Configures algorithms. The same calls serve TLS clients and TLS servers.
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

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SSL_CTX_set_cipher_list(nint context, string list);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SSL_CTX_set_ciphersuites(nint context, string list);

    [LibraryImport(Library, EntryPoint = "SSL_CTX_ctrl", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint SetText(nint context, int command, nint number, string text);
}
