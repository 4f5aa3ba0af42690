using System.Buffers;
using System.Buffers.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Messages;

/// <summary>HTTP/1.0 and HTTP/1.1 (RFC 9112). All parts of a message are bytes on the socket, so there is no state.</summary>
internal sealed class Http1Protocol() : MessageProtocol(isPersistent: true, usesChunkedCoding: true, supportsRefusal: false)
{
    public static readonly Http1Protocol Instance = new();

    // A chunk size, the last chunk and four line ends.
    private const int MaxFraming = 8 + 1 + (4 * 2);

    public override MessageEnd InputEnd => MessageEnd.Complete;

    public override ReadOnlySpan<byte> InputTrailers => default;

    public override bool AwaitsEnd => false;

    public override HeadError ParseRequestHead(RequestHead head, Span<byte> received) => head.Parse(received);

    public override ReadOnlySpan<byte> Encode(scoped in MessagePart part, EventLoop loop) =>
        part.NeedsFraming ? EncodeChunk(part, loop.Layers.Get<EncodingBuffer>()) : part.JoinHeadAndData(loop);

    public override void WriteEnd(ReadOnlySpan<byte> trailers)
    {
    }

    public override bool TryRefuse() => false;

    public override bool IsUpgradeStatus(int status) => status == 101;

    private static ReadOnlySpan<byte> EncodeChunk(scoped in MessagePart part, EncodingBuffer buffer)
    {
        var writer = new HeadWriter(buffer.GetSpan(part.Head.Length + part.Data.Length + part.Trailers.Length + MaxFraming));
        writer.Add(part.Head);
        if (!part.Data.IsEmpty)
        {
            Span<byte> size = stackalloc byte[8];
            Utf8Formatter.TryFormat(part.Data.Length, size, out var digits, new StandardFormat('x'));
            writer.Add(size[..digits]);
            writer.Add("\r\n"u8);
            writer.Add(part.Data);
            writer.Add("\r\n"u8);
        }

        if (part.IsEnd)
        {
            writer.Add("0\r\n"u8);
            // Long trailers are omitted, because the recipient might reject the whole message, as this proxy would.
            if (part.Trailers.Length + 2 <= ChunkFilter.MaxTrailerBytes)
                writer.Add(part.Trailers);
            writer.Add("\r\n"u8);
        }

        return writer.Written;
    }
}
