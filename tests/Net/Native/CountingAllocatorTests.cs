using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Quic;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Native;

[Collection(Exclusive.Name)]
public sealed partial class CountingAllocatorTests
{
    private const int Collections = 200;

    [Fact]
    public async Task Native_code_allocates_while_the_garbage_collector_runs()
    {
        var collector = Task.Run(() =>
        {
            for (var i = 0; i < Collections; i++)
            {
                GC.Collect(0);
                Thread.Sleep(1);
            }
        });

        do
            Assert.Equal(0, RequestTooMuch());
        while (!collector.IsCompleted);

        await collector;
    }

    /// <summary>
    /// Only native code can run two callbacks without managed code between them. qsort_r passes two addresses as the count and the size,
    /// whose product is too large. Returns the bytes counted.
    /// </summary>
    private static unsafe long RequestTooMuch()
    {
        var allocator = CountingAllocator.Create();
        fixed (long* items = new long[1000])
            qsort_r(items, 1000, sizeof(long), allocator->AllocateZeroed, allocator->Counter);
        var bytes = allocator->Bytes;
        NativeMemory.Free(allocator);
        return bytes;
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static unsafe partial void qsort_r(void* items, nuint count, nuint size, void* compare, void* argument);
}
