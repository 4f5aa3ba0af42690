using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>Waits for a few descriptors to become readable, with a timeout in nanoseconds: ppoll(2). Not thread-safe.</summary>
internal sealed unsafe partial class PollSet
{
    private const short Readable = 1;           // POLLIN, asm-generic/poll.h
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly Entry[] _entries;

    public PollSet(params ReadOnlySpan<int> descriptors)
    {
        _entries = new Entry[descriptors.Length];
        for (var i = 0; i < descriptors.Length; i++)
            _entries[i] = new Entry { Fd = descriptors[i], Events = Readable };
    }

    /// <summary>Waits until a descriptor is readable, the timeout expires or a signal arrives.</summary>
    /// <param name="nanoseconds">Negative for no timeout.</param>
    public void Wait(long nanoseconds)
    {
        var time = new TimeSpec { Seconds = nanoseconds / NanosecondsPerSecond, Nanoseconds = nanoseconds % NanosecondsPerSecond };
        fixed (Entry* entries = _entries)
            _ = ppoll(entries, (nuint)_entries.Length, nanoseconds < 0 ? null : &time, null);
    }

    /// <summary>Whether the descriptor at this index was readable or had an error after the last wait.</summary>
    public bool IsReady(int index) => _entries[index].Result != 0;

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int ppoll(Entry* entries, nuint count, TimeSpec* timeout, void* signalMask);

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Entry
    {
        public int Fd;
        public short Events;
        public short Result;
    }

    /// <summary>struct timespec of 64-bit systems.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
