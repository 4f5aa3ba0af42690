using HaActors.Net.Folders;
using HaActors.Net.Native;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Core;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Relay;

/// <summary>
/// The disk space and the descriptors of all <see cref="BodyFile"/> objects. Together they never take more space than they leave free.
/// Thread-safe. Its methods may block, so only the threads of <see cref="Queue"/> call them.
/// </summary>
/// <param name="broker">Null to create files directly.</param>
internal sealed class SpoolSpace(ResourceBudget budget, BrokerClient? broker)
{
    private const int MaxBacklog = 4096;

    private long _used;
    private int _files;

    public long MaxBytes { get; set; } = 16L << 30;

    public long UsedBytes => Volatile.Read(ref _used);

    public DiskQueue Queue { get; } = new(MaxBacklog);

    /// <summary>Returns null if there is no descriptor to spare, or the folder cannot be written.</summary>
    /// <param name="isOptional">True for a body that can be streamed instead. Such bodies leave half of each limit to the others.</param>
    public SafeFileHandle? TryOpen(bool isOptional)
    {
        var file = Interlocked.Increment(ref _files) <= ShareOf(budget.OpenFiles, isOptional) ? Create() : null;
        if (file is null)
            Interlocked.Decrement(ref _files);
        return file;
    }

    /// <param name="isOptional">See <see cref="TryOpen"/>.</param>
    public bool TryReserve(SafeFileHandle file, long bytes, bool isOptional)
    {
        var limit = Math.Min(MaxBytes, PathCalls.ReadFreeSpace(file));
        if (Interlocked.Add(ref _used, bytes) <= ShareOf(limit, isOptional))
            return true;
        Interlocked.Add(ref _used, -bytes);
        return false;
    }

    public void Close(SafeFileHandle file, long reserved)
    {
        file.Dispose();
        Interlocked.Add(ref _used, -reserved);
        Interlocked.Decrement(ref _files);
    }

    private static long ShareOf(long limit, bool isOptional) => isOptional ? limit / 2 : limit;

    private SafeFileHandle? Create()
    {
        if (broker is null)
            return TemporaryFile.Create();
        broker.Call(BrokerRequest.TemporaryFile, [], out var descriptor);
        return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
    }
}
