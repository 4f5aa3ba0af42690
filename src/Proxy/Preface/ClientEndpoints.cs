using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Preface;

/// <summary>
/// The source and destination of a client connection: those of the socket, unless a leading PROXY header overrides them. These addresses
/// are also sent to servers that require a PROXY header.
/// </summary>
internal struct ClientEndpoints
{
    private SocketName[]? _destination;     // a single element, allocated for the first header that has a destination
    private bool _hasDestination;

    /// <summary>The client address reported to servers and logs.</summary>
    public SocketName Source;

    /// <summary>True if no PROXY header is expected any more.</summary>
    public bool IsResolved { get; private set; }

    /// <param name="source">The socket's peer address.</param>
    /// <param name="expectsHeader">True if the client must start with a PROXY header.</param>
    public void Begin(in SocketName source, bool expectsHeader) => (Source, _hasDestination, IsResolved) = (source, false, !expectsHeader);

    /// <summary>Consumes the PROXY header from the socket once it is complete.</summary>
    /// <param name="buffer">The buffer with the bytes peeked so far.</param>
    public PrefaceState ReadProxyHeader(int client, Span<byte> buffer)
    {
        var state = ProxyProtocol.Read(buffer, out var length, out var source, out var destination);
        if (state != PrefaceState.Complete)
            return state;
        _ = Sockets.Receive(client, buffer[..length]);
        IsResolved = true;
        if (source.Family != 0)
            Set(source, destination);
        return state;
    }

    /// <summary>Overrides the socket's addresses.</summary>
    public void Set(in SocketName source, in SocketName destination)
    {
        (Source, _hasDestination) = (source, true);
        (_destination ??= new SocketName[1])[0] = destination;
    }

    /// <summary>The address that the client connected to.</summary>
    /// <param name="client">The client's socket.</param>
    public readonly SocketName GetDestination(int client) => _hasDestination ? _destination![0] : Sockets.GetLocalName(client);

    /// <summary>Sends a PROXY header on a new server connection, if the server requires one. Returns false if the send fails.</summary>
    public readonly bool TrySendProxyHeader(ProxyHeader version, int connection, Connection client) =>
        version == ProxyHeader.None
        || ProxyHeaderSender.TrySend(connection, version, Source, GetDestination(client.Fd), client);
}
