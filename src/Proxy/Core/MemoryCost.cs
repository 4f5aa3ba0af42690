namespace HaActors.Proxy.Core;

/// <summary>The bytes that are charged for objects whose size the proxy cannot measure while it runs.</summary>
internal static class MemoryCost
{
    /// <summary>A session's objects, with the kernel's structures for its socket or with the state of its stream.</summary>
    public const int Session = 5 * 1024;

    public const int ServerConnection = 4 * 1024;

    /// <summary>The stream table and the header compression table of a multiplexed connection.</summary>
    public const int Multiplexer = 12 * 1024;

    /// <summary>OpenSSL's state of an established connection that holds no record.</summary>
    public const int Tls = 16 * 1024;

    /// <summary>A browser's connection with TLS and HTTP/2, and one request to a server.</summary>
    public const int SiteClient = (2 * Session) + Tls + Multiplexer + ServerConnection;

    /// <summary>One of OpenSSL's buffers, which it holds only while the buffer is in use.</summary>
    public const int TlsBuffer = 18 * 1024;

    /// <summary>The growth of OpenSSL's handshake buffer for the longest ClientHello or certificate chain that it accepts.</summary>
    public const int TlsLongMessage = 144 * 1024;
}
