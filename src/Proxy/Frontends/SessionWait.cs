namespace HaActors.Proxy.Frontends;

/// <summary>What a session is waiting for. It decides how soon the <see cref="LoadShedder"/> may evict the session.</summary>
internal enum SessionWait
{
    /// <summary>Nothing that holds a buffer, as in a quiet tunnel. The session is never evicted.</summary>
    None,

    /// <summary>The client's PROXY header, TLS handshake or request head.</summary>
    Head,

    /// <summary>The rest of an upload, or a peer that does not accept data.</summary>
    Transfer,

    /// <summary>Another request on a keep-alive connection.</summary>
    NextRequest,

    /// <summary>A server slot, a connection or a response.</summary>
    Server,
}
