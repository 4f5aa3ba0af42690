using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// Polls many descriptors without blocking, poll(2). This is cheaper than adding each to an epoll when most are already ready. Not
/// thread-safe.
/// </summary>
internal sealed unsafe partial class PollBatch(int capacity) : IDisposable
{
    private const short Writable = (short)EpollEvents.Out;      // POLLOUT; poll's bits are epoll's, asm-generic/poll.h

    private Entry* _entries = (Entry*)NativeMemory.AllocZeroed((nuint)capacity, (nuint)sizeof(Entry));

    /// <summary>Sets an entry to be polled for writability or errors.</summary>
    public void Set(int index, int fd) => _entries[index] = new Entry { Fd = fd, Events = Writable };

    /// <summary>Polls the given number of entries.</summary>
    public void Poll(int count)
    {
        // The results are in the entries. An interrupted or failed poll reports no events.
        if (poll(_entries, (nuint)count, 0) >= 0)
            return;
        for (var i = 0; i < count; i++)
            _entries[i].Result = 0;
    }

    /// <summary>The events from the last poll; none if the descriptor was not ready.</summary>
    public EpollEvents EventsOf(int index) => (EpollEvents)(ushort)_entries[index].Result;

    public void Dispose()
    {
        NativeMemory.Free(_entries);
        _entries = null;
    }

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int poll(Entry* entries, nuint count, int timeoutMilliseconds);

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Entry
    {
        public int Fd;
        public short Events;
        public short Result;
    }
}
