using System.Runtime.InteropServices;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Proxy;

/// <summary>
/// The unmanaged payload memory of one loop. A session holds a buffer or pipe only while it has bytes that the other side has not accepted;
/// idle sessions hold nothing. Used by one thread.
/// </summary>
/// <param name="maxPipes">
/// The maximum number of pipes in use; further sessions copy data through buffers instead of splicing (HAProxy: maxpipes). Each pipe takes
/// two descriptors and up to <see cref="PipeSize"/> of kernel memory, which a stalled reader holds until its timeout. The limit keeps such
/// readers from starving others.
/// </param>
/// <param name="bufferSize">See <see cref="NodeSettings.BufferSize"/>.</param>
internal sealed unsafe class LoopMemory(int maxPipes, int bufferSize) : IDisposable
{
    /// <summary>A buffer's extra space beyond <see cref="BufferSize"/>, for data prepended to the bytes read.</summary>
    public const int BufferMargin = 4 * 1024;

    /// <summary>Size of a pipe in bytes; /proc/sys/fs/pipe-max-size is 1 MiB by default.</summary>
    public const int PipeSize = 1024 * 1024;

    /// <summary>The size of a buffer for bulk data that must be encrypted: four TLS records.</summary>
    public const int BulkBufferSize = 64 * 1024;

    /// <summary>The maximum number of bulk buffers. Each slow reader holds one, and further sessions use ordinary buffers.</summary>
    public const int MaxBulkBuffers = 64;

    /// <summary>The maximum size of one read and of a head (HAProxy <c>tune.bufsize</c>).</summary>
    public int BufferSize => bufferSize;

    private const int MaxPooledBuffers = 1024;
    private const int MaxPooledPipes = 64;

    private readonly Stack<nint> _buffers = new(MaxPooledBuffers);
    private readonly Stack<nint> _bulkBuffers = new(MaxBulkBuffers);
    private readonly Stack<Pipe> _pipes = new(MaxPooledPipes);
    private int _heldBulkBuffers;
    private byte* _inputWithMargin = (byte*)NativeMemory.Alloc((nuint)(BufferMargin + bufferSize));
    private byte* _head = (byte*)NativeMemory.Alloc((nuint)(BufferMargin + bufferSize));

    /// <summary>
    /// The buffer that receives every read. <see cref="BufferMargin"/> bytes precede it, so that a head that has grown by rewriting can
    /// still be placed directly before the body bytes that arrived with it.
    /// </summary>
    public byte* Input => _inputWithMargin + BufferMargin;

    /// <summary>The margin followed by the input buffer.</summary>
    public Span<byte> InputWithMargin => new(_inputWithMargin, BufferMargin + bufferSize);

    /// <summary>The buffer in which HTTP heads are written.</summary>
    public Span<byte> HeadBuffer => new(_head, BufferMargin + bufferSize);

    /// <summary>Buffers that sessions hold now.</summary>
    public int HeldBuffers { get; private set; }

    /// <summary>Pipes that sessions hold now.</summary>
    public int HeldPipes { get; private set; }

    /// <summary>Rents a buffer of <see cref="BufferSize"/> plus <see cref="BufferMargin"/> bytes.</summary>
    public byte* RentBuffer()
    {
        HeldBuffers++;
        return _buffers.TryPop(out var buffer) ? (byte*)buffer : (byte*)NativeMemory.Alloc((nuint)(bufferSize + BufferMargin));
    }

    public void Return(byte* buffer)
    {
        HeldBuffers--;
        if (_buffers.Count < MaxPooledBuffers)
            _buffers.Push((nint)buffer);
        else
            NativeMemory.Free(buffer);
    }

    public bool CanRentBulkBuffer => _heldBulkBuffers < MaxBulkBuffers;

    /// <summary>Rents a buffer of <see cref="BulkBufferSize"/> bytes. Check <see cref="CanRentBulkBuffer"/> first.</summary>
    public byte* RentBulkBuffer()
    {
        HeldBuffers++;
        _heldBulkBuffers++;
        return _bulkBuffers.TryPop(out var buffer) ? (byte*)buffer : (byte*)NativeMemory.Alloc(BulkBufferSize);
    }

    public void ReturnBulkBuffer(byte* buffer)
    {
        HeldBuffers--;
        _heldBulkBuffers--;
        _bulkBuffers.Push((nint)buffer);
    }

    /// <summary>Returns an empty pipe, or null if no descriptors are left or the pipe limit is reached.</summary>
    public Pipe? RentPipe()
    {
        if (HeldPipes == maxPipes)
            return null;
        if (!_pipes.TryPop(out var pipe))
            pipe = Pipe.TryCreate(PipeSize);
        if (pipe is not null)
            HeldPipes++;
        return pipe;
    }

    /// <summary>Returns a pipe to the pool. A pipe that still holds bytes of an aborted session is closed.</summary>
    public void Return(Pipe pipe)
    {
        HeldPipes--;
        if (pipe.Length == 0 && _pipes.Count < MaxPooledPipes)
            _pipes.Push(pipe);
        else
            pipe.Dispose();
    }

    public void Dispose()
    {
        foreach (var buffer in _buffers.Concat(_bulkBuffers))
            NativeMemory.Free((void*)buffer);
        foreach (var pipe in _pipes)
            pipe.Dispose();
        _buffers.Clear();
        _bulkBuffers.Clear();
        _pipes.Clear();
        NativeMemory.Free(_inputWithMargin);
        NativeMemory.Free(_head);
        _inputWithMargin = _head = null;
    }
}
