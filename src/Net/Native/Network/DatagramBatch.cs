using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>
/// Collects datagrams and sends them with one sendmmsg(2) call. For many small datagrams, separate calls would cost as much as the sending.
/// Not thread-safe.
/// </summary>
internal sealed unsafe partial class DatagramBatch : IDisposable
{
    private const int DoNotWait = 0x40;         // MSG_DONTWAIT, include/linux/socket.h
    private const int NoSignal = 0x4000;        // MSG_NOSIGNAL

    private readonly int _capacity;
    private readonly int _size;
    private readonly byte* _bytes;
    private readonly IoVector* _vectors;
    private readonly Message* _messages;
    private bool _isDisposed;

    /// <param name="capacity">The maximum number of datagrams. The kernel accepts 1024 per call (UIO_MAXIOV).</param>
    /// <param name="size">The maximum size of each, in bytes.</param>
    public DatagramBatch(int capacity, int size)
    {
        (_capacity, _size) = (capacity, size);
        _bytes = (byte*)NativeMemory.Alloc((nuint)capacity, (nuint)size);
        _vectors = (IoVector*)NativeMemory.AllocZeroed((nuint)capacity, (nuint)sizeof(IoVector));
        _messages = (Message*)NativeMemory.AllocZeroed((nuint)capacity, (nuint)sizeof(Message));
        for (var i = 0; i < capacity; i++)
        {
            _vectors[i].Start = _bytes + ((nint)i * size);
            _messages[i].Vectors = _vectors + i;
            _messages[i].VectorCount = 1;
        }
    }

    public int Count { get; private set; }

    public bool IsFull => Count == _capacity;

    /// <summary>The buffer for the next datagram. Invalid if the batch is full.</summary>
    public Span<byte> Next => new(_bytes + ((nint)Count * _size), _size);

    /// <summary>Adds the datagram written to <see cref="Next"/>.</summary>
    public void Add(int length) => _vectors[Count++].Length = (nuint)length;

    public void Clear() => Count = 0;

    /// <summary>Sends the datagrams from the given index, without blocking.</summary>
    /// <param name="socket">A connected socket.</param>
    /// <returns>The number sent, or a negative value with errno set if the first one failed.</returns>
    public int Send(int socket, int first) => sendmmsg(socket, _messages + first, (uint)(Count - first), DoNotWait | NoSignal);

    public void Dispose()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        NativeMemory.Free(_bytes);
        NativeMemory.Free(_vectors);
        NativeMemory.Free(_messages);
    }

    // This call does not suppress the GC transition, because sending a batch takes too long.
    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int sendmmsg(int socket, Message* messages, uint count, int flags);

    /// <summary>struct iovec.</summary>
    private struct IoVector
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary>struct mmsghdr of 64-bit Linux: a struct msghdr and the bytes sent. All fields except the vectors are zero.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Message
    {
        [FieldOffset(16)]
        public IoVector* Vectors;

        [FieldOffset(24)]
        public nuint VectorCount;
    }
}
