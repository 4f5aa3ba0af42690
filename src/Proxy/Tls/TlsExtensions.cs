using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tls;

/// <summary>The results of a client's TLS handshake that depend on its frontend.</summary>
internal static class TlsExtensions
{
    extension(Connection connection)
    {
        /// <summary>How the client was authenticated in the TLS handshake; null without TLS.</summary>
        public ClientAuthPolicy? ClientAuth => (connection.TlsContext as TlsTerminator)?.PolicyOf(connection.Tls);
    }
}
