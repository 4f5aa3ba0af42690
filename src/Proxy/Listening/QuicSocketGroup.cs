using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using static HaActors.Net.Common.QuicConnectionId;
using static HaActors.Net.Native.Network.SocketFilter;

namespace HaActors.Proxy.Listening;

/// <summary>
/// The UDP sockets of one endpoint. Each worker gets a row of them, one for each loop, and the kernel selects a socket by the connection
/// ID. Closing a socket would renumber the others, so rows are reused and all close together. Not thread-safe.
/// </summary>
/// <param name="inherited">The <see cref="Descriptors"/> before an upgrade.</param>
internal sealed class QuicSocketGroup(IPEndPoint endpoint, int loops, IEnumerable<int> inherited) : IDisposable
{
    // All connections of a loop share these buffers.
    private const int BufferSize = 2 << 20;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly List<int> _sockets = [.. inherited];

    /// <summary>In the kernel's order.</summary>
    public ImmutableArray<int> Descriptors => [.. _sockets];

    /// <summary>Returns why an endpoint cannot be bound, or null.</summary>
    public static string? FindBindError(IPEndPoint endpoint)
    {
        if (Sockets.TryBindUdp(new SocketName(endpoint), shared: false, out var socket) is not 0 and var errno)
            return ListenSockets.DescribeErrno(errno);
        _ = FileDescriptor.Close(socket);
        return null;
    }

    /// <summary>Returns the sockets of a row, and opens those that are missing.</summary>
    /// <param name="isOwn">True if another group of this process has the port, on the wildcard or on an address that it covers.</param>
    /// <exception cref="ListenException">The endpoint cannot be bound.</exception>
    public ImmutableArray<int> OpenRow(int row, bool isOwn)
    {
        if (_sockets.Count == 0 && !isOwn)
            Keep(OpenFirst());
        while (_sockets.Count < (row + 1) * loops)
            Keep(Open(shared: true));
        return [.. _sockets.GetRange(row * loops, loops)];
    }

    /// <summary>Sends each datagram to the socket that its ID names.</summary>
    /// <param name="node">The node's tag.</param>
    /// <param name="rows">The rows that have a worker. The last also gets new connections, and those of ended workers and nodes.</param>
    /// <exception cref="LinuxException">The kernel has rejected the filter.</exception>
    public void Steer(uint node, IReadOnlyList<int> rows)
    {
        // A client repeats its first ID, of at least 8 random bytes, until it has a reply. All those packets reach the same loop.
        Instruction[] toNewest = [LoadIndexedWord(SocketOffset), Modulo((uint)loops), Add((uint)(rows[^1] * loops)), ReturnLoaded()];
        Instruction[] findRow =
        [
            LoadIndexedShort(SocketOffset),
            Divide((uint)loops),
            .. rows.Select((row, i) => JumpIfEqual((uint)row, (byte)(rows.Count - 1 - i + toNewest.Length), 0)),
        ];
        AttachToGroup(_sockets[0],
        [
            SetIndex(InShortHeader),
            LoadByte(0),
            JumpIfAnySet(LongHeaderBit, 0, 1),
            SetIndex(InLongHeader),
            LoadIndexedWord(0),
            JumpIfEqual(node, 0, (byte)findRow.Length),
            .. findRow,
            .. toNewest,
            LoadIndexedShort(SocketOffset),
            ReturnLoaded(),
        ]);
    }

    public void Dispose()
    {
        FileDescriptor.CloseAll(_sockets);
        _sockets.Clear();
    }

    private void Keep(int socket)
    {
        _sockets.Add(socket);
        Sockets.EnlargeBuffers(socket, BufferSize);
    }

    /// <summary>
    /// Probes the port first, because a shared bind would join the group of another process of the same account. A child process that is
    /// just starting keeps the probe open until it executes its program.
    /// </summary>
    private int OpenFirst()
    {
        _ = FileDescriptor.Close(Open(shared: false));
        var name = new SocketName(endpoint);
        var socket = -1;
        var isBound = SpinWait.SpinUntil(() => Sockets.TryBindUdp(name, shared: true, out socket) == 0, ProbeTimeout);
        return isBound ? socket : Open(shared: true);
    }

    private int Open(bool shared)
    {
        var errno = Sockets.TryBindUdp(new SocketName(endpoint), shared, out var socket);
        return errno == 0 ? socket : throw new ListenException(ListenSockets.DescribeErrno(errno), errno);
    }
}
