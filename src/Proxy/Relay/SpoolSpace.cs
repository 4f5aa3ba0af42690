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

    private readonly Usage _bytes = new();
    private readonly Usage _files = new();

    public long MaxBytes { get; set; } = 16L << 30;

    public long UsedBytes => _bytes.Total;

    public DiskQueue Queue { get; } = new(MaxBacklog);

    /// <summary>Returns null if there is no descriptor to spare, or the folder cannot be written.</summary>
    public SafeFileHandle? TryOpen(SpoolUse use)
    {
        if (!_files.TryAdd(1, use, budget.OpenFiles))
            return null;
        var file = Create();
        if (file is null)
            _files.Remove(1, use);
        return file;
    }

    public bool TryReserve(SafeFileHandle file, long bytes, SpoolUse use) =>
        _bytes.TryAdd(bytes, use, Math.Min(MaxBytes, PathCalls.ReadFreeSpace(file)));

    public void Close(SafeFileHandle file, long reserved, SpoolUse use)
    {
        file.Dispose();
        _bytes.Remove(reserved, use);
        _files.Remove(1, use);
    }

    private SafeFileHandle? Create()
    {
        if (broker is null)
            return TemporaryFile.Create();
        broker.Call(BrokerRequest.TemporaryFile, [], out var descriptor);
        return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
    }

    private sealed class Usage
    {
        private long _total;
        private long _uploads;

        public long Total => Volatile.Read(ref _total);

        public bool TryAdd(long amount, SpoolUse use, long limit)
        {
            var fits = Interlocked.Add(ref _total, amount) <= (use == SpoolUse.ScriptUpload ? limit : limit / 2);
            if (use == SpoolUse.Upload)
                fits &= Interlocked.Add(ref _uploads, amount) <= limit / 4;
            if (!fits)
                Remove(amount, use);
            return fits;
        }

        public void Remove(long amount, SpoolUse use)
        {
            if (use == SpoolUse.Upload)
                Interlocked.Add(ref _uploads, -amount);
            Interlocked.Add(ref _total, -amount);
        }
    }
}
