using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Quic;

/// <summary>
/// An ngtcp2_mem and nghttp3_mem that measures one connection. An estimate would not do, because the client decides how much reordered
/// data and how many unacknowledged frames the libraries hold.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe partial struct CountingAllocator
{
    public long* Counter;
    public delegate* unmanaged<nuint, long*, nint> Allocate;
    public delegate* unmanaged<nint, long*, void> Free;
    public delegate* unmanaged<nuint, nuint, long*, nint> AllocateZeroed;
    public delegate* unmanaged<nint, nuint, long*, nint> Resize;
    public long Bytes;

    /// <summary>The caller frees the result with <see cref="NativeMemory.Free"/>.</summary>
    public static CountingAllocator* Create()
    {
        var created = (CountingAllocator*)NativeMemory.Alloc((nuint)sizeof(CountingAllocator));
        *created = new()
        {
            Counter = &created->Bytes,
            Allocate = &OnAllocate,
            Free = &OnFree,
            AllocateZeroed = &OnAllocateZeroed,
            Resize = &OnResize,
        };
        return created;
    }

    private static nint Count(nint block, long* counter)
    {
        *counter += malloc_usable_size(block);
        return block;
    }

    [UnmanagedCallersOnly]
    private static nint OnAllocate(nuint size, long* counter) => Count(malloc(size), counter);

    [UnmanagedCallersOnly]
    private static nint OnAllocateZeroed(nuint count, nuint size, long* counter) => Count(calloc(count, size), counter);

    [UnmanagedCallersOnly]
    private static void OnFree(nint block, long* counter)
    {
        *counter -= malloc_usable_size(block);
        free(block);
    }

    [UnmanagedCallersOnly]
    private static nint OnResize(nint block, nuint size, long* counter)
    {
        var before = malloc_usable_size(block);
        var resized = realloc(block, size);
        if (resized != 0)
            *counter -= before;
        return Count(resized, counter);
    }

    // These calls keep their GC transition. Without it, the JIT polls for a collection after a short callback has left managed mode.
    // The thread then returns to the library in managed mode, and the next callback ends the process.
    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint malloc(nuint size);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint calloc(nuint count, nuint size);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint realloc(nint block, nuint size);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial void free(nint block);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint malloc_usable_size(nint block);
}
