using System.Numerics;
using HaActors.Net.Native;

namespace HaActors.Proxy.Core;

/// <summary>
/// The buffers and pipes of one loop, and its account in the <see cref="ResourceBudget"/>. A session holds a buffer or pipe only while it
/// has bytes that the other side has not accepted. Renting a buffer never fails: the budget is enforced between events, by refusing and
/// evicting clients. Used by one thread.
/// </summary>
internal sealed class LoopMemory : IDisposable
{
    /// <summary>A buffer's extra space beyond <see cref="BufferSize"/>, for data prepended to the bytes read.</summary>
    public const int BufferMargin = 4 * 1024;

    /// <summary>Size of a pipe in bytes; /proc/sys/fs/pipe-max-size is 1 MiB by default.</summary>
    public const int PipeSize = 1024 * 1024;

    /// <summary>The size of a buffer for bulk data that cannot be spliced: four TLS records.</summary>
    public const int BulkBufferSize = 64 * 1024;

    /// <summary>The maximum number of bulk buffers. Each slow reader holds one, and further sessions use ordinary buffers.</summary>
    public const int MaxBulkBuffers = 64;

    // There is a pool for each power of two from 1 kB to 1 GB.
    private const int MinSizeBits = 10, MaxSizeBits = 30;
    private const int MaxFreeBytesPerPool = 8 * 1024 * 1024;
    private const int MaxPooledPipes = 64;

    // Charges reach the shared budget in steps of this size, so that an ordinary request needs no atomic operation.
    private const int ReportStep = 128 * 1024;

    private readonly BufferPool _standard;
    private readonly BufferPool _bulk;
    private readonly BufferPool[] _bySize;
    private readonly Stack<Pipe> _pipes = new(MaxPooledPipes);
    private readonly byte[] _input;
    private readonly byte[] _head;
    private readonly byte[] _records = GC.AllocateUninitializedArray<byte>(BulkBufferSize + BufferMargin, pinned: true);
    private long _reported;
    private long _unreported;

    /// <param name="bufferSize">See <see cref="BufferSize"/>.</param>
    public LoopMemory(ResourceBudget budget, int bufferSize)
    {
        Budget = budget;
        BufferSize = bufferSize;
        _input = GC.AllocateUninitializedArray<byte>(BufferMargin + bufferSize, pinned: true);
        _head = GC.AllocateUninitializedArray<byte>(BufferMargin + bufferSize, pinned: true);
        _standard = CreatePool(BufferMargin + bufferSize);
        _bulk = CreatePool(BulkBufferSize);
        _bySize = [.. Enumerable.Range(MinSizeBits, MaxSizeBits - MinSizeBits + 1).Select(bits => CreatePool(1 << bits))];
    }

    public ResourceBudget Budget { get; }

    /// <summary>Lets a test throw before a buffer is rented, and before a connection reads or writes. Null in the product.</summary>
    public Action? FaultInjector { get; set; }

    /// <summary>The maximum size of one read and of a head (HAProxy <c>tune.bufsize</c>).</summary>
    public int BufferSize { get; }

    /// <summary>
    /// The buffer that receives every read. <see cref="BufferMargin"/> bytes precede it, so that a head that has grown by rewriting can
    /// still be placed directly before the body bytes that arrived with it.
    /// </summary>
    public Span<byte> Input => _input.AsSpan(BufferMargin);

    /// <summary>The margin followed by the input buffer.</summary>
    public Span<byte> InputWithMargin => _input;

    /// <summary>The buffer in which HTTP heads are written.</summary>
    public Span<byte> HeadBuffer => _head;

    /// <summary>The buffer in which a <see cref="RecordBatch"/> is assembled.</summary>
    public Span<byte> RecordBuffer => _records;

    /// <summary>The bytes that are charged to this loop.</summary>
    public long Charged => _reported + _unreported;

    /// <summary>The part of <see cref="Charged"/> that has reached the budget.</summary>
    public long Reported => _reported;

    /// <summary>Buffers that sessions hold now.</summary>
    public int HeldBuffers => Pools.Sum(pool => pool.Held);

    /// <summary>Pipes that sessions hold now.</summary>
    public int HeldPipes { get; private set; }

    public bool CanRentBulkBuffer => _bulk.Held < MaxBulkBuffers && Budget.Pressure == MemoryPressure.None;

    private BufferPool[] Pools => [_standard, _bulk, .. _bySize];

    /// <summary>Charges memory other than buffers and pipes, until <see cref="Release"/>.</summary>
    public void Charge(int bytes)
    {
        _unreported += bytes;
        if (_unreported is > -ReportStep and < ReportStep)
            return;
        Budget.AddMemory(_unreported);
        _reported += _unreported;
        _unreported = 0;
    }

    public void Release(int bytes) => Charge(-bytes);

    /// <summary>Rents a buffer of <see cref="BufferSize"/> plus <see cref="BufferMargin"/> bytes.</summary>
    public PooledBuffer RentBuffer() => _standard.Rent();

    /// <summary>Rents a buffer of <see cref="BulkBufferSize"/> bytes. Check <see cref="CanRentBulkBuffer"/> first.</summary>
    public PooledBuffer RentBulkBuffer() => _bulk.Rent();

    /// <summary>Rents the smallest buffer that has at least the given size.</summary>
    public PooledBuffer Rent(int minSize)
    {
        var pool = _bySize[BitOperations.Log2((uint)Math.Max(minSize, 1 << MinSizeBits) - 1) + 1 - MinSizeBits];
        return minSize <= _standard.Size && _standard.Size < pool.Size ? _standard.Rent() : pool.Rent();
    }

    /// <summary>Replaces a buffer that is too small or not rented.</summary>
    /// <param name="keep">The number of bytes at the start that the new buffer must contain too.</param>
    public void EnsureSize(ref PooledBuffer buffer, int minSize, int keep = 0)
    {
        if (buffer.Span.Length >= minSize)
            return;
        var kept = buffer.Span[..keep];
        var larger = Rent(minSize);
        kept.CopyTo(larger.Span);
        buffer.Return();
        buffer = larger;
    }

    /// <summary>Returns an empty pipe, or null if the budget has no room for one. The caller then copies instead of splicing.</summary>
    public Pipe? RentPipe()
    {
        if (HeldPipes == Budget.Pipes || Budget.Pressure != MemoryPressure.None)
            return null;
        if (!_pipes.TryPop(out var pipe))
            pipe = Pipe.TryCreate(PipeSize);
        if (pipe is null)
            return null;
        HeldPipes++;
        Charge(PipeSize);
        return pipe;
    }

    /// <summary>Returns a pipe to the pool. A pipe that still holds bytes of an aborted session is closed.</summary>
    public void Return(Pipe pipe)
    {
        ForgetPipe();
        if (pipe.Length == 0 && _pipes.Count < MaxPooledPipes)
            _pipes.Push(pipe);
        else
            pipe.Dispose();
    }

    /// <summary>Ends the charge of a rented pipe that its holder will dispose of.</summary>
    public void ForgetPipe()
    {
        HeldPipes--;
        Release(PipeSize);
    }

    public void Dispose()
    {
        foreach (var pool in Pools)
            pool.Dispose();
        while (_pipes.TryPop(out var pipe))
            pipe.Dispose();
    }

    // Free buffers are not charged, so each pool keeps only a small fraction of the budget.
    private BufferPool CreatePool(int size) =>
        new(this, size, (int)Math.Min(MaxFreeBytesPerPool, Budget.Memory / Budget.Loops / 64) / size);
}
