namespace HaActors.Proxy.Core;

/// <summary>The configuration of one side of TLS. A <see cref="Connection"/> keeps it alive while its TLS session exists.</summary>
internal interface ITlsContext
{
    bool IsServer { get; }

    /// <summary>Starts TLS on a connected socket. Returns OpenSSL's connection, or 0 if out of memory.</summary>
    nint Start(int fd);

    /// <summary>Called before OpenSSL's connection is freed.</summary>
    void OnClosing(nint connection)
    {
    }
}
