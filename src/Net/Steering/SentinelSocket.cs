using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Steering;

/// <summary>
/// A listener that lets nftables tell whether a segment belongs to a local connection. The <c>socket</c> expression cannot, because a
/// listener that is bound to the VIP looks like a connection. <c>tproxy</c> looks for a connection first and selects this socket only if
/// there is none. No packet is ever delivered to it.
/// </summary>
internal sealed class SentinelSocket : IDisposable
{
    private const int Mark = 0x48415350;
    private const int LevelIp = 0, Transparent = 19;    // SOL_IP, IP_TRANSPARENT; the flag also applies to IPv6
    private const int LevelSocket = 1, MarkOption = 36; // SOL_SOCKET, SO_MARK

    private readonly Socket _socket;

    private SentinelSocket(Socket socket) => _socket = socket;

    public bool IsV4 => _socket.AddressFamily == AddressFamily.InterNetwork;

    public int Descriptor => (int)_socket.Handle;

    /// <summary>The cheapest match for TCP in this family.</summary>
    public string IsTcp => IsV4 ? "ip protocol tcp" : "meta l4proto tcp";

    /// <summary>Matches a segment without a local connection. It is then assigned to this socket, so it must be dropped.</summary>
    public string IsUnknown => $"{IsTcp} tproxy to {_socket.LocalEndPoint} socket mark {Mark}";

    /// <returns>Null if the kernel lacks the address family, or the process lacks CAP_NET_ADMIN.</returns>
    public static SentinelSocket? TryOpen(IPAddress loopback)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(loopback.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.SetRawSocketOption(LevelIp, Transparent, BitConverter.GetBytes(1));
            socket.SetRawSocketOption(LevelSocket, MarkOption, BitConverter.GetBytes(Mark));
            socket.Bind(new IPEndPoint(loopback, 0));
            socket.Listen(0);
            return new SentinelSocket(socket);
        }
        catch (SocketException)
        {
            socket?.Dispose();
            return null;
        }
    }

    public void Dispose() => _socket.Dispose();
}
