using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text.Json;

namespace HaActors.PbmProtocol;

/// <summary>Reads and writes frames: a 4-byte big-endian length, then that many bytes of UTF-8 JSON.</summary>
public sealed class FrameStream(Stream stream) : IDisposable
{
    /// <summary>The limit on a request, equal to Linux's MAX_ARG_STRLEN of 128 KiB. Real command lines are far shorter.</summary>
    public const int MaxRequestBytes = 128 * 1024;

    /// <summary>The limit for an administrator on the socket file, whose request may hold a shared file of 32 MiB in base64.</summary>
    public const int MaxAdminRequestBytes = 64 * 1024 * 1024;

    /// <summary>The limit on a response. A table of 10000 servers is about 1 MiB.</summary>
    public const int MaxResponseBytes = 16 * 1024 * 1024;

    private const int HeaderLength = 4;

    private readonly Stream _stream = stream;

    public FrameStream(Socket socket) : this(new NetworkStream(socket, ownsSocket: true))
    {
    }

    /// <summary>Reads the next message. Returns null if the other side has closed the connection.</summary>
    /// <exception cref="IOException">The connection broke inside a frame.</exception>
    /// <exception cref="InvalidDataException">The frame is too long or not a message.</exception>
    public async Task<WireMessage?> ReadAsync(int maxBytes, CancellationToken cancel)
    {
        if (await ReadFrameAsync(maxBytes, cancel).ConfigureAwait(false) is not { } body)
            return null;
        try
        {
            return JsonSerializer.Deserialize<WireMessage>(body, Json) ?? throw new InvalidDataException(
                "received a frame whose JSON payload is null instead of a message");
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw new InvalidDataException("received a frame that is not a valid message", e);
        }
    }

    /// <summary>Writes one message. Calls must not overlap.</summary>
    public Task WriteAsync(WireMessage message, CancellationToken cancel) =>
        WriteFrameAsync(JsonSerializer.SerializeToUtf8Bytes(message, Json), cancel);

    internal async Task<byte[]?> ReadFrameAsync(int maxBytes, CancellationToken cancel)
    {
        var header = new byte[HeaderLength];
        if (await _stream.ReadAtLeastAsync(header, HeaderLength, throwOnEndOfStream: false, cancel).ConfigureAwait(false) < HeaderLength)
            return null;
        var length = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (length > maxBytes)
            throw new InvalidDataException($"a frame of {length} bytes exceeds the limit of {maxBytes}");
        var body = new byte[length];
        await _stream.ReadExactlyAsync(body, cancel).ConfigureAwait(false);
        return body;
    }

    internal async Task WriteFrameAsync(byte[] body, CancellationToken cancel)
    {
        var frame = new byte[HeaderLength + body.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, body.Length);
        body.CopyTo(frame, HeaderLength);
        await _stream.WriteAsync(frame, cancel).ConfigureAwait(false);
    }

    public void Dispose() => _stream.Dispose();

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        AllowOutOfOrderMetadataProperties = true,
    };
}
