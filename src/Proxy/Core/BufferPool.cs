using System.Runtime.CompilerServices;

namespace HaActors.Proxy.Core;

/// <summary>A loop's buffers of one size. Rented buffers are charged to the loop's memory. Used by one thread.</summary>
/// <param name="maxFree">The number of returned buffers that keep their memory for the next renter.</param>
internal sealed class BufferPool(LoopMemory memory, int size, int maxFree) : IDisposable
{
    private const byte Poison = 0xDD;

    // The test projects set this switch. It detects spans that outlive their buffer, which the lease of a PooledBuffer cannot do.
    private static readonly bool PoisonsBuffers = AppContext.TryGetSwitch("HaActors.PoisonBuffers", out var isOn) && isOn;

    private readonly Stack<MemoryBlock> _free = new();
    private readonly Stack<MemoryBlock> _unallocated = new();   // kept so that a burst of traffic creates no garbage

    public int Size => size;

    /// <summary>The number of buffers that are rented now.</summary>
    public int Held { get; private set; }

    public PooledBuffer Rent()
    {
        memory.FaultInjector?.Invoke();
        if (!_free.TryPop(out var block))
            block = Allocate();
        else if (PoisonsBuffers && block.Span.ContainsAnyExcept(Poison))
            throw new InvalidOperationException("A buffer was written after it had been returned to its pool.");
        Held++;
        memory.Charge(size);
        return new PooledBuffer(block);
    }

    public void Return(MemoryBlock block)
    {
        block.EndLease();
        Held--;
        memory.Release(size);
        if (PoisonsBuffers)
            block.Span.Fill(Poison);
        if (_free.Count < maxFree)
            _free.Push(block);
        else
            Free(block);
    }

    public void Dispose()
    {
        while (_free.TryPop(out var block))
            block.Free();
    }

    // Not inlined, because a method that contains a native call pays for its frame even if it does not make the call.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private MemoryBlock Allocate()
    {
        var block = _unallocated.TryPop(out var known) ? known : new MemoryBlock(this);
        block.Allocate(size);
        return block;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Free(MemoryBlock block)
    {
        block.Free();
        _unallocated.Push(block);
    }
}
