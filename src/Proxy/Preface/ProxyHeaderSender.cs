using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Preface;

/// <summary>Starts a server connection with the client's addresses.</summary>
internal static class ProxyHeaderSender
{
    /// <summary>
    /// Sends a PROXY header to a server. Returns false if the socket did not accept all of it; a new socket always has enough space.
    /// </summary>
    /// <param name="destination">The address that the client connected to.</param>
    public static bool TrySend(int fd, ProxyHeader version, in SocketName source, in SocketName destination, Connection client)
    {
        Span<byte> header = stackalloc byte[ProxyProtocol.MaxWrittenLength + ProxyProtocolTls.MaxLength];
        var length = version == ProxyHeader.Version1
            ? ProxyProtocol.WriteV1(header, source, destination)
            : ProxyProtocol.WriteV2(header, source, destination);
        if (version is ProxyHeader.Version2Tls or ProxyHeader.Version2TlsName)
            length = ProxyProtocolTls.Append(header, length, client.Tls, withName: version == ProxyHeader.Version2TlsName);
        return Sockets.Send(fd, header[..length]) == length;
    }
}
