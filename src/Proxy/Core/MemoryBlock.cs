using System.Runtime.InteropServices;

namespace HaActors.Proxy.Core;

/// <summary>The unmanaged memory of a <see cref="PooledBuffer"/>. This is the only pointer in the proxy.</summary>
internal sealed unsafe class MemoryBlock(BufferPool pool)
{
    private void* _bytes;
    private int _length;

    /// <summary>See <see cref="PooledBuffer.Next"/>.</summary>
    public PooledBuffer Following;

    public BufferPool Pool => pool;

    /// <summary>Identifies the current renter. It changes each time the block is returned.</summary>
    public int Lease { get; private set; }

    public Span<byte> Span => new(_bytes, _length);

    public void Allocate(int length)
    {
        _bytes = NativeMemory.Alloc((nuint)length);
        _length = length;
    }

    public void Free()
    {
        NativeMemory.Free(_bytes);
        _bytes = null;
        _length = 0;
    }

    public void EndLease()
    {
        Lease++;
        Following = default;
    }

    /// <exception cref="InvalidOperationException">The lease has ended.</exception>
    public MemoryBlock Verify(int lease)
    {
        if (lease != Lease)
            ThrowReturned();
        return this;
    }

    private static void ThrowReturned() => throw new InvalidOperationException("A buffer was used after it had been returned to its pool.");
}
