using System.Buffers.Text;
using System.Security.Cryptography;

namespace HaActors.Proxy.Http2.Translation;

/// <summary>
/// Computes the value with which an HTTP/1 server confirms a WebSocket key (RFC 6455 section 4.2.2). HTTP/2 servers do not send it, so the
/// proxy supplies it.
/// </summary>
internal static class WebSocketAcceptKey
{
    private const int MaxKeyLength = 64;      // a valid key has 24

    /// <summary>The value of Sec-WebSocket-Accept.</summary>
    public static byte[] Compute(ReadOnlySpan<byte> key)
    {
        var guid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"u8;
        key = key[..Math.Min(key.Length, MaxKeyLength)];
        Span<byte> text = stackalloc byte[MaxKeyLength + guid.Length];
        key.CopyTo(text);
        guid.CopyTo(text[key.Length..]);
        var accept = new byte[Base64.GetMaxEncodedToUtf8Length(SHA1.HashSizeInBytes)];
        Base64.EncodeToUtf8(SHA1.HashData(text[..(key.Length + guid.Length)]), accept, out _, out _);
        return accept;
    }
}
