using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>A large temporary buffer. Unlike an array, it starts no garbage collection, and is freed immediately.</summary>
internal sealed unsafe class NativeBuffer(int length) : IDisposable
{
    private void* _bytes = NativeMemory.Alloc((nuint)length);

    /// <summary>Not initialized. Must not be used after <see cref="Dispose"/>.</summary>
    public Span<byte> Span => new(_bytes, length);

    public void Dispose()
    {
        NativeMemory.Free(_bytes);
        _bytes = null;
    }
}
