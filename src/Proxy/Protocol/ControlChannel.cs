using System.Buffers.Binary;
using HaActors.Net.Native;

namespace HaActors.Proxy.Protocol;

/// <summary>
/// Blocking message exchange between the node and a worker. A message has two little-endian 32-bit numbers, the length of its JSON and the
/// number of its descriptors; then one byte with each descriptor; then the JSON. Used by one thread.
/// </summary>
/// <param name="socket">A stream socket, which the caller closes.</param>
internal sealed class ControlChannel(int socket)
{
    private const int HeaderLength = 8;

    /// <exception cref="IOException">The other process has ended.</exception>
    public void Send(ReadOnlySpan<byte> json, ReadOnlySpan<int> descriptors = default)
    {
        Span<byte> header = stackalloc byte[HeaderLength];
        BinaryPrimitives.WriteInt32LittleEndian(header, json.Length);
        BinaryPrimitives.WriteInt32LittleEndian(header[4..], descriptors.Length);
        if (descriptors.IsEmpty && json.Length <= 4096)
        {
            // One write, so that the receiver wakes up once.
            Write([.. header, .. json]);
            return;
        }

        Write(header);
        foreach (var descriptor in descriptors)
            Write([0], descriptor);
        Write(json);
    }

    /// <param name="descriptors">
    /// Receives the descriptors, with -1 for each that the process had no room for. If null, the message must not have any.
    /// </param>
    /// <exception cref="IOException">The other process has ended, or the message exceeds a limit.</exception>
    public byte[] Receive(int maxLength, List<int>? descriptors = null)
    {
        Span<byte> header = stackalloc byte[HeaderLength];
        Read(header);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        var count = BinaryPrimitives.ReadUInt32LittleEndian(header[4..]);
        if (length > maxLength || (count > 0 && descriptors is null))
            throw new IOException($"a message has {length} bytes and {count} descriptors");
        for (var i = 0; i < count; i++)
            Read(header[..1], descriptors);
        var json = new byte[length];
        Read(json);
        return json;
    }

    private void Write(ReadOnlySpan<byte> bytes, int descriptor = -1)
    {
        while (!bytes.IsEmpty)
        {
            var sent = UnixSockets.Send(socket, bytes, descriptor);
            bytes = sent > 0 ? bytes[sent..] : throw new EndOfStreamException();
        }
    }

    private void Read(Span<byte> buffer, List<int>? descriptors = null)
    {
        while (!buffer.IsEmpty)
        {
            var received = UnixSockets.Receive(socket, buffer, out var descriptor);
            if (descriptors is not null)
                descriptors.Add(descriptor);
            else if (descriptor >= 0)
                _ = FileDescriptor.Close(descriptor);
            buffer = received > 0 ? buffer[received..] : throw new EndOfStreamException();
        }
    }
}
