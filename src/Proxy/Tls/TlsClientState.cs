using System.Net;
using HaActors.Net.Native.Tls;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tls;

/// <summary>
/// A loop's TLS client state for one server. It caches the last resumable session, which saves the server a signature per connection (RFC
/// 8446 section 2.2). Used by one thread.
/// </summary>
internal sealed class TlsClientState : ITlsContext
{
    private readonly TlsConnector _connector;
    private readonly string? _serverName;
    private readonly string? _verifiedName;
    private nint _session;

    /// <param name="host">The configured host name or address.</param>
    public TlsClientState(TlsConnector connector, string host)
    {
        _connector = connector;
        // SNI is for names only, RFC 6066 section 3.
        _serverName = connector.Settings.Sni ?? (IPAddress.TryParse(host, out _) ? null : host);
        _verifiedName = connector.Settings.Verify ? _serverName ?? host : null;
    }

    ~TlsClientState()
    {
        if (_session != 0)
            OpenSsl.FreeSession(_session);
    }

    public TlsConnector Connector => _connector;

    public bool IsServer => false;

    public nint Start(int fd) => OpenSsl.Connect(_connector.Context, fd, _serverName, _verifiedName, _session);

    /// <summary>Remembers the session of a connection that is about to be freed, if it can be resumed.</summary>
    public void OnClosing(nint connection)
    {
        // After a failed handshake, discard the cached session, which may have caused the failure.
        var session = OpenSsl.IsHandshakeComplete(connection) ? OpenSsl.TakeSession(connection) : 0;
        if (session == 0 && OpenSsl.IsHandshakeComplete(connection))
            return;
        if (_session != 0)
            OpenSsl.FreeSession(_session);
        _session = session;
    }
}
