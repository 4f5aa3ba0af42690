using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Tls;

/// <summary>The first decision of a TLS server during a handshake.</summary>
internal interface IClientHelloHandler
{
    /// <summary>Selects the certificates and the client authentication for a ClientHello.</summary>
    /// <returns>0, or the alert that ends the handshake.</returns>
    int OnClientHello(nint connection);
}

/// <summary>The later decisions, which belong to the context that the ClientHello has selected.</summary>
internal interface IHandshakeHandler
{
    /// <summary>Returns the supported protocols as an ALPN list, the preferred one first.</summary>
    ReadOnlySpan<byte> GetProtocols(ReadOnlySpan<byte> offered);

    /// <summary>Selects the key of a session ticket. For the result, see <see cref="OpenSsl.SetTicketKeyCallback"/>.</summary>
    int OnTicketKey(nint connection, Span<byte> name, Span<byte> iv, nint cipher, nint mac, bool encrypts);
}

/// <summary>
/// Passes OpenSSL's callbacks to their handlers. An exception that reached OpenSSL's frames would end the process, so it fails the
/// handshake instead and is thrown again after OpenSSL has returned.
/// </summary>
internal static unsafe class HandshakeCallbacks
{
    /// <summary>The alert internal_error, RFC 8446 section 6.</summary>
    public const int InternalError = 80;

    private const int Accepted = 0, Fatal = 2, NoAck = 3;       // SSL_TLSEXT_ERR_OK, _ALERT_FATAL, _NOACK

    [ThreadStatic]
    private static Exception? _pending;

    /// <summary>Installs the callbacks that every context of a server needs.</summary>
    /// <param name="handler">A <see cref="GCHandle"/> of an <see cref="IHandshakeHandler"/>.</param>
    public static void Install(nint context, nint handler)
    {
        OpenSsl.SetContextData(context, handler);
        OpenSsl.SetProtocolCallback(context, &OnAlpnSelect, handler);
    }

    /// <summary>Installs the callbacks of the context with which every handshake starts.</summary>
    /// <param name="handler">A <see cref="GCHandle"/> of an <see cref="IClientHelloHandler"/>.</param>
    public static void InstallFirst(nint context, nint handler, bool usesTickets)
    {
        OpenSsl.SetClientHelloCallback(context, &OnClientHello, handler);
        OpenSsl.SetServerNameCallback(context, &OnServerName, 0);
        if (usesTickets)
            OpenSsl.SetTicketKeyCallback(context, &OnTicketKey);
        else
            OpenSsl.DisableTickets(context);
    }

    /// <summary>Throws the exception for which this thread's last handshake has failed, if there is one.</summary>
    public static void ThrowPending()
    {
        if (_pending is not { } error)
            return;
        _pending = null;
        ExceptionDispatchInfo.Throw(error);
    }

    private static IHandshakeHandler Resolve(nint handler) => (IHandshakeHandler)GCHandle.FromIntPtr(handler).Target!;

    [UnmanagedCallersOnly]
    private static int OnClientHello(nint connection, int* alert, nint handler)
    {
        var failure = InternalError;
        try
        {
            failure = ((IClientHelloHandler)GCHandle.FromIntPtr(handler).Target!).OnClientHello(connection);
        }
        catch (Exception error)
        {
            _pending = error;
        }

        if (failure == 0)
            return 1;
        *alert = failure;
        return 0;
    }

    // Acknowledges the client's SNI extension, as RFC 6066 section 3 requires of a server that has used the name.
    [UnmanagedCallersOnly]
    private static int OnServerName(nint connection, int* alert, nint argument) => Accepted;

    [UnmanagedCallersOnly]
    private static int OnTicketKey(nint connection, byte* name, byte* iv, nint cipher, nint mac, int encrypts)
    {
        try
        {
            return Resolve(OpenSsl.GetContextData(connection))
                .OnTicketKey(connection, new(name, OpenSsl.TicketNameLength), new(iv, OpenSsl.TicketIvLength), cipher, mac, encrypts != 0);
        }
        catch (Exception error)
        {
            _pending = error;
            return -1;
        }
    }

    [UnmanagedCallersOnly]
    private static int OnAlpnSelect(nint connection, byte** picked, byte* pickedLength, byte* list, uint length, nint handler)
    {
        try
        {
            var offered = new ReadOnlySpan<byte>(list, (int)length);
            var at = FindProtocol(offered, Resolve(handler).GetProtocols(offered));
            if (at < 0)
                return NoAck;
            *picked = list + at + 1;
            *pickedLength = offered[at];
            return Accepted;
        }
        catch (Exception error)
        {
            _pending = error;
            return Fatal;
        }
    }

    /// <summary>Returns the offset of the offered entry that the server prefers, or -1.</summary>
    private static int FindProtocol(ReadOnlySpan<byte> offered, ReadOnlySpan<byte> supported)
    {
        for (var ours = 0; ours < supported.Length; ours += supported[ours] + 1)
        {
            for (var at = 0; at < offered.Length; at += offered[at] + 1)
            {
                if (offered[at..].StartsWith(supported.Slice(ours, supported[ours] + 1)))
                    return at;
            }
        }

        return -1;
    }
}
