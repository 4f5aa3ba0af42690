using Akka.Actor;
using Google.Protobuf;

namespace HaActors.Host.Peers;

/// <summary>A serialized message, with the identifier and the manifest that select its Akka serializer.</summary>
internal sealed record RemotePayload(int Serializer, string Manifest, byte[] Body);

/// <summary>
/// The part of Akka's remote protocol that a request and its reply need. Akka's own codec is internal. The field numbers are those of its
/// WireFormats.proto and ContainerFormats.proto.
/// </summary>
internal static class RemoteProtocol
{
    private const int SelectionSerializer = 6;
    private const int ChildNamePattern = 2;
    private const ulong NoSequenceNumber = ulong.MaxValue;

    private enum Command
    {
        Associate = 1,
        Heartbeat = 3,
        ShuttingDown = 4,
    }

    public static ByteString Heartbeat { get; } = Control(Command.Heartbeat, []);

    public static ByteString ShuttingDown { get; } = Control(Command.ShuttingDown, []);

    /// <summary>The first frame of a connection.</summary>
    /// <param name="own">Has the transport's scheme, without "akka.".</param>
    public static ByteString Associate(Address own, int uid)
    {
        var origin = Nested(1, Text(1, own.System), Text(2, own.Host), Number(3, own.Port ?? 0), Text(4, own.Protocol));
        return Control(Command.Associate, Nested(2, origin, Fixed(2, (ulong)uid)));
    }

    /// <param name="actor">A path such as "user/ha".</param>
    /// <param name="replyTo">The full path to which the reply is addressed.</param>
    public static ByteString Request(Address peer, string actor, RemotePayload message, string replyTo)
    {
        var steps = actor.Split('/').SelectMany(name => Nested(2, Number(1, ChildNamePattern), Text(2, name)));
        var selection = new RemotePayload(SelectionSerializer, "", [.. Payload(1, message), .. steps]);
        var envelope = Nested(
            2, Nested(1, Text(1, $"akka.{peer}/")), Payload(2, selection), Nested(4, Text(1, replyTo)), Fixed(5, NoSequenceNumber));
        return ByteString.CopyFrom(Nested(1, envelope));
    }

    /// <returns>Both are empty for a frame without a message.</returns>
    /// <exception cref="InvalidProtocolBufferException">The frame is damaged.</exception>
    public static (string Recipient, byte[] Body) ReadReply(ByteString frame)
    {
        var envelope = Find(Find(frame, 1), 2);
        return (Find(Find(envelope, 1), 1).ToStringUtf8(), Find(Find(envelope, 2), 1).ToByteArray());
    }

    private static ByteString Find(ByteString message, int field)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            if (tag == WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited))
                return input.ReadBytes();
            input.SkipLastField();
        }

        return ByteString.Empty;
    }

    private static ByteString Control(Command command, byte[] details) => ByteString.CopyFrom(Nested(2, Number(1, (int)command), details));

    private static byte[] Payload(int field, RemotePayload message) =>
        Nested(field, Nested(1, message.Body), Number(2, message.Serializer), Text(3, message.Manifest));

    private static byte[] Nested(int field, params byte[][] parts) =>
        Write(field, WireFormat.WireType.LengthDelimited, output => output.WriteBytes(ByteString.CopyFrom(Join(parts))));

    private static byte[] Join(byte[][] parts) => parts.Aggregate((head, tail) => [.. head, .. tail]);

    private static byte[] Text(int field, string? text) =>
        Write(field, WireFormat.WireType.LengthDelimited, output => output.WriteString(text));

    private static byte[] Number(int field, int value) => Write(field, WireFormat.WireType.Varint, output => output.WriteInt32(value));

    private static byte[] Fixed(int field, ulong value) => Write(field, WireFormat.WireType.Fixed64, output => output.WriteFixed64(value));

    private static byte[] Write(int field, WireFormat.WireType type, Action<CodedOutputStream> writeValue)
    {
        using var bytes = new MemoryStream();
        using var output = new CodedOutputStream(bytes);
        output.WriteTag(field, type);
        writeValue(output);
        output.Flush();
        return bytes.ToArray();
    }
}
