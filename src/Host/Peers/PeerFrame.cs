using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;
using HaActors.Config.Credentials;

namespace HaActors.Host.Peers;

/// <summary>Framing for Akka messages between nodes: a 4-byte little-endian length, then the payload.</summary>
internal static class PeerFrame
{
    private const int LengthBytes = 4;

    /// <summary>
    /// The encoded Akka protocol message with instruction.commandType = DISASSOCIATE (see Akka's WireFormats.proto). The DISASSOCIATE
    /// variants that carry a reason have other command type numbers.
    /// </summary>
    private static readonly ByteString Disassociate = ByteString.CopyFrom(0x12, 2, 0x08, 2);

    public static bool IsDisassociate(ByteString message) => message.Equals(Disassociate);

    /// <summary>True for DISASSOCIATE_SHUTTING_DOWN and DISASSOCIATE_QUARANTINED.</summary>
    public static bool IsDisassociateWithReason(ByteString message) =>
        message.Length == Disassociate.Length && message.Span[..^1].SequenceEqual(Disassociate.Span[..^1]) && message[^1] is 4 or 5;

    public static void Write(IBufferWriter<byte> output, ByteString message)
    {
        BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(LengthBytes), message.Length);
        output.Advance(LengthBytes);
        output.Write(message.Span);
    }

    /// <summary>Consumes the first message from the input. Returns null if it is incomplete.</summary>
    /// <exception cref="PeerRejectedException">The length is invalid.</exception>
    public static ByteString? TryRead(ref ReadOnlySequence<byte> input, int maxLength)
    {
        if (input.Length < LengthBytes)
            return null;
        Span<byte> head = stackalloc byte[LengthBytes];
        input.Slice(0, LengthBytes).CopyTo(head);
        var length = BinaryPrimitives.ReadInt32LittleEndian(head);
        if (length < 0 || length > maxLength)
            throw new PeerRejectedException("the peer uses a different protocol");
        if (input.Length < LengthBytes + length)
            return null;
        var message = UnsafeByteOperations.UnsafeWrap(input.Slice(LengthBytes, length).ToArray());
        input = input.Slice(LengthBytes + length);
        return message;
    }
}
