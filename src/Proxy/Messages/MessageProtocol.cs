using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Messages;

/// <summary>
/// The HTTP version of a <see cref="Connection"/>. Shared code handles a message as a head, data, trailers and an end, and this class
/// maps them to what the connection receives and sends. Heads and trailers are field lines in HTTP/1 syntax for every version. A head
/// declares a body of unknown length as chunked.
/// </summary>
/// <remarks>Not a C# interface, because the dispatch of those costs about 2% of a request.</remarks>
internal abstract class MessageProtocol(bool isPersistent, bool usesChunkedCoding, bool supportsRefusal)
{
    /// <summary>True if the connection can carry one request after another. False if it ends with its only request.</summary>
    public bool IsPersistent => isPersistent;

    /// <summary>
    /// True if data of unknown length is received and sent in chunked coding, which includes the trailers and the end. Otherwise the data
    /// is plain content, followed by <see cref="InputTrailers"/> and <see cref="InputEnd"/>.
    /// </summary>
    public bool UsesChunkedCoding => usesChunkedCoding;

    /// <summary>Always <see cref="MessageEnd.Complete"/> if the protocol has no end marker apart from the data.</summary>
    public abstract MessageEnd InputEnd { get; }

    /// <summary>The trailer lines that followed the received data, without an empty line.</summary>
    public abstract ReadOnlySpan<byte> InputTrailers { get; }

    /// <summary>True while the outgoing message is open and needs <see cref="WriteEnd"/>.</summary>
    public abstract bool AwaitsEnd { get; }

    /// <summary>True if a server can refuse a request in a way that guarantees that it was not processed.</summary>
    public bool SupportsRefusal => supportsRefusal;

    public abstract HeadError ParseRequestHead(RequestHead head, Span<byte> received);

    /// <summary>Returns the bytes for <see cref="Connection.Send"/>. All of them must be sent before the next part is encoded.</summary>
    public abstract ReadOnlySpan<byte> Encode(scoped in MessagePart part, EventLoop loop);

    /// <summary>Sends the trailers and the end if the last part could not carry them. Never blocks.</summary>
    public abstract void WriteEnd(ReadOnlySpan<byte> trailers);

    /// <summary>Reports to a client that its request was not processed. Returns false if the protocol cannot express that.</summary>
    public abstract bool TryRefuse();

    /// <summary>True if a client would understand this status as the acceptance of its upgrade request.</summary>
    public abstract bool IsUpgradeStatus(int status);
}

/// <summary>Whether a received message has ended.</summary>
internal enum MessageEnd : byte
{
    /// <summary>Data or trailers may follow.</summary>
    Pending,
    Complete,

    /// <summary>The peer aborted the message.</summary>
    Truncated,
}

internal static class MessageProtocolExtensions
{
    extension(Connection connection)
    {
        public MessageProtocol Protocol => (MessageProtocol?)((object?)connection.Channel ?? connection.Codec) ?? Http1Protocol.Instance;
    }
}
