using System.Buffers.Binary;
using System.Net;
using HaActors.Net.Traffic;
using HaActors.Net.Wire;
using HaActors.Proxy.Listening;
using static HaActors.Net.Common.QuicConnectionId;

namespace HaActors.Proxy.Frontends;

/// <summary>One loop's UDP socket for an endpoint. It receives the datagrams of its own connections, and a share of the others.</summary>
/// <param name="Node">The node's tag.</param>
/// <param name="Position">Its position in the <see cref="QuicSocketGroup"/>.</param>
internal sealed record QuicSocket(int Fd, IPEndPoint Endpoint, uint Node, int Position, TicketKeyRing Keys)
{
    /// <summary>Turns random bytes into a connection ID that leads to this socket.</summary>
    /// <returns>The secret for its stateless reset token; see <see cref="FindResetSecret"/>.</returns>
    public ReadOnlySpan<byte> StampId(Span<byte> id)
    {
        var key = Keys.Current;
        BinaryPrimitives.WriteUInt32BigEndian(id, Node);
        BinaryPrimitives.WriteUInt16BigEndian(id[SocketOffset..], (ushort)Position);
        key.Name[..(RandomOffset - KeyOffset)].CopyTo(id[KeyOffset..]);
        return key.MacKey;
    }

    /// <summary>
    /// Returns the secret for the stateless reset token of an ID that any node of the cluster has issued, or nothing. The token must also
    /// depend on the local address and port. Otherwise another endpoint would reveal that of a live connection (RFC 9000 section 21.11).
    /// </summary>
    public ReadOnlySpan<byte> FindResetSecret(ReadOnlySpan<byte> id) =>
        Keys.Find(id[KeyOffset..RandomOffset]) is { } key ? key.MacKey : [];
}

/// <summary>Serves the connections of a <see cref="QuicSocket"/> on its loop. Disposal ends them, and leaves the socket open.</summary>
internal interface IQuicListener : IDisposable
{
    /// <summary>
    /// A new connection gets the frontend of the first bind that has its address, and is refused without one. An open connection is asked
    /// to finish if its frontend has changed.
    /// </summary>
    void SetBinds(QuicBind[] binds);

    /// <summary>Adds its open connections to the counts by local address.</summary>
    void CountConnections(Dictionary<WireAddress, int> counts);

    /// <summary>Closes the connections to a local address, and notifies their clients before it returns.</summary>
    void CloseConnections(WireAddress local);
}
