using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Tls;

// The per-handshake choices of a server: which certificate to present and whether to authenticate the client.
internal static unsafe partial class OpenSsl
{
    /// <summary>SSL_OP_NO_TICKET.</summary>
    public const ulong NoTickets = 1ul << 14;

    /// <summary>SSL_OP_CIPHER_SERVER_PREFERENCE.</summary>
    public const ulong ServerPreference = 1ul << 22;

    // The index that OpenSSL reserves for the application (SSL_set_app_data).
    private const int AppData = 0;

    /// <param name="callback">
    /// Receives the connection, the alert (out) and the argument, and returns 1 to continue or 0 to fail. It runs before a session is
    /// resumed, and again after a HelloRetryRequest.
    /// </param>
    public static void SetClientHelloCallback(nint context, delegate* unmanaged<nint, int*, nint, int> callback, nint argument) =>
        SSL_CTX_set_client_hello_cb(context, (nint)callback, argument);

    /// <summary>
    /// True if an unfinished handshake has received more than a record, or waits within the ClientHello or the client's certificates.
    /// OpenSSL allocates the whole length that such a message announces. The names of its states are stable, unlike their numbers.
    /// </summary>
    public static bool MayHoldLongMessage(nint connection)
    {
        const int maxRecord = 16384;
        var state = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(SSL_state_string(connection));
        return state.SequenceEqual("TRCH"u8) || state.SequenceEqual("TRCC"u8) || BIO_number_read(SSL_get_rbio(connection)) > maxRecord;
    }

    /// <summary>The server name in the ClientHello, or empty. Only valid during the ClientHello callback.</summary>
    public static ReadOnlySpan<byte> ClientHelloName(nint connection)
    {
        // RFC 6066 section 3: the list's length (2 bytes), the name's type (1) and length (2). OpenSSL rejects other contents later.
        const int serverNameExtension = 0, nameStart = 5;
        byte* start;
        nuint length;
        if (SSL_client_hello_get0_ext(connection, serverNameExtension, &start, &length) != 1 || length < nameStart)
            return default;
        var extension = new ReadOnlySpan<byte>(start, (int)length);
        return BinaryPrimitives.ReadUInt16BigEndian(extension[3..]) == extension.Length - nameStart ? extension[nameStart..] : default;
    }

    /// <summary>The server name of a completed handshake, or empty.</summary>
    public static ReadOnlySpan<byte> RequestedServerName(nint connection) =>
        MemoryMarshal.CreateReadOnlySpanFromNullTerminated(SSL_get_servername(connection, type: 0));    // TLSEXT_NAMETYPE_host_name

    /// <summary>Asks the client of one connection for a certificate.</summary>
    /// <param name="trust">A context that holds the CAs and revocation lists.</param>
    /// <returns>False if memory ran out.</returns>
    public static bool RequestClientCertificate(nint connection, nint trust, bool isRequired)
    {
        const int setVerifyStore = 106, setChainStore = 107;    // SSL_CTRL_SET_VERIFY_CERT_STORE, SSL_CTRL_SET_CHAIN_CERT_STORE
        var store = (void*)SSL_CTX_get_cert_store(trust);
        SSL_set_verify(connection, isRequired ? VerifyRequired : VerifyPeer, 0);
        if (SSL_CTX_get_client_CA_list(trust) is not 0 and var names)
            SSL_set_client_CA_list(connection, SSL_dup_CA_list(names));
        return SSL_ctrl(connection, setVerifyStore, 1, store) == 1 && SSL_ctrl(connection, setChainStore, 1, store) == 1;
    }

    /// <summary>Sets the session ID context. A session can be resumed only with the scope in which it was created.</summary>
    /// <param name="scope">At most 32 bytes (SSL_MAX_SID_CTX_LENGTH).</param>
    public static bool TrySetSessionScope(nint connection, ReadOnlySpan<byte> scope)
    {
        fixed (byte* start = scope)
            return SSL_set_session_id_context(connection, start, (uint)scope.Length) == 1;
    }

    public static bool TrySetConnectionData(nint connection, nint value) => SSL_set_ex_data(connection, AppData, value) == 1;

    /// <summary>Returns the application data of a connection; 0 if it has not been set.</summary>
    public static nint GetConnectionData(nint connection) => SSL_get_ex_data(connection, AppData);

    public static void SetContextData(nint context, nint value) => _ = SSL_CTX_set_ex_data(context, AppData, value);

    /// <summary>Returns the application data of the connection's current context.</summary>
    public static nint GetContextData(nint connection) => SSL_CTX_get_ex_data(SSL_get_SSL_CTX(connection), AppData);

    [LibraryImport(Library)]
    private static partial byte* SSL_get_servername(nint connection, int type);

    [LibraryImport(Library)]
    private static partial void SSL_CTX_set_client_hello_cb(nint context, nint callback, nint argument);

    [LibraryImport(Library)]
    private static partial int SSL_client_hello_get0_ext(nint connection, uint type, byte** start, nuint* length);

    [LibraryImport(Library)]
    private static partial nint SSL_CTX_get_client_CA_list(nint context);

    [LibraryImport(Library)]
    private static partial nint SSL_dup_CA_list(nint list);

    [LibraryImport(Library)]
    private static partial void SSL_set_client_CA_list(nint connection, nint list);

    [LibraryImport(Library)]
    private static partial void SSL_set_verify(nint connection, int mode, nint callback);

    [LibraryImport(Library)]
    private static partial int SSL_set_session_id_context(nint connection, byte* scope, uint length);

    [LibraryImport(Library)]
    private static partial int SSL_set_ex_data(nint connection, int index, nint value);

    [LibraryImport(Library)]
    private static partial nint SSL_get_ex_data(nint connection, int index);

    [LibraryImport(Library)]
    private static partial int SSL_CTX_set_ex_data(nint context, int index, nint value);

    [LibraryImport(Library)]
    private static partial nint SSL_CTX_get_ex_data(nint context, int index);

    [LibraryImport(Library)]
    private static partial nint SSL_get_SSL_CTX(nint connection);

    [LibraryImport(Library)]
    private static partial byte* SSL_state_string(nint connection);

    [LibraryImport(Crypto)]
    private static partial ulong BIO_number_read(nint bio);
}
