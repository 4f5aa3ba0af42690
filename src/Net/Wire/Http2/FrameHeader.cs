using System.Buffers.Binary;

namespace HaActors.Net.Wire.Http2;

/// <summary>The nine bytes before the payload of every HTTP/2 frame, RFC 9113 section 4.1.</summary>
/// <param name="Length">The payload length in bytes, below 2^24.</param>
/// <param name="Stream">0 if the frame applies to the connection.</param>
public readonly record struct FrameHeader(int Length, FrameType Type, FrameFlags Flags, int Stream)
{
    /// <summary>In bytes.</summary>
    public const int Size = 9;

    /// <summary>The largest payload that every peer must accept (SETTINGS_MAX_FRAME_SIZE).</summary>
    public const int DefaultMaxFrameSize = 16 * 1024;

    /// <summary>The client connection preface, RFC 9113 section 3.4.</summary>
    public static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <param name="bytes">At least <see cref="Size"/>.</param>
    public static FrameHeader Read(ReadOnlySpan<byte> bytes) => new(
        (int)(BinaryPrimitives.ReadUInt32BigEndian(bytes) >> 8),
        (FrameType)bytes[3],
        (FrameFlags)bytes[4],
        BinaryPrimitives.ReadInt32BigEndian(bytes[5..]) & int.MaxValue);

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt32BigEndian(bytes, ((uint)Length << 8) | (byte)Type);
        bytes[4] = (byte)Flags;
        BinaryPrimitives.WriteInt32BigEndian(bytes[5..], Stream);
    }

    public bool Has(FrameFlags flag) => (Flags & flag) != 0;

    /// <summary>Checks the rules that depend on neither the payload nor the receiver. A violation is a connection error.</summary>
    public Http2Error Validate()
    {
        if (Length > DefaultMaxFrameSize)
            return Http2Error.FrameSize;
        var hasValidLength = Type switch
        {
            FrameType.ResetStream or FrameType.WindowUpdate => Length == 4,
            FrameType.Settings => Has(FrameFlags.Ack) ? Length == 0 : Length % 6 == 0,
            FrameType.Ping => Length == 8,
            FrameType.GoAway => Length >= 8,
            _ => true,
        };
        if (!hasValidLength)
            return Http2Error.FrameSize;
        return Type switch
        {
            FrameType.Settings or FrameType.Ping or FrameType.GoAway => Stream == 0,
            <= FrameType.Continuation and not FrameType.WindowUpdate => Stream != 0,
            _ => true,
        } ? Http2Error.None : Http2Error.Protocol;
    }
}
