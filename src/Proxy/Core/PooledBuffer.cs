namespace HaActors.Proxy.Core;

/// <summary>
/// A buffer that is rented from a loop's <see cref="LoopMemory"/>; the default value holds none. Keep it in one field that is not readonly.
/// Once the buffer has been returned, any use of a copy throws, so it cannot reach the bytes of the next renter.
/// </summary>
internal struct PooledBuffer(MemoryBlock block)
{
    private readonly int _lease = block.Lease;
    private MemoryBlock? _block = block;

    public readonly bool IsRented => _block is not null;

    /// <summary>The whole buffer, or empty if none is held. Valid until <see cref="Return"/>.</summary>
    public readonly Span<byte> Span => _block is null ? default : _block.Verify(_lease).Span;

    /// <summary>The following buffer of a <see cref="SegmentQueue"/>.</summary>
    public readonly ref PooledBuffer Next => ref _block!.Verify(_lease).Following;

    /// <summary>Returns the buffer to its pool, if one is held.</summary>
    public void Return()
    {
        if (_block is not { } held)
            return;
        _block = null;
        held.Pool.Return(held.Verify(_lease));
    }
}
