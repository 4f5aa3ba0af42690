using System.Collections.Concurrent;
using HaActors.Net.Folders;
using HaActors.Net.Htaccess;
using HaActors.Proxy.Broker;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Folders;

/// <summary>
/// The verdicts of one folder by their IDs. A lookup's reply has only the ID, because many files share a verdict, which may list thousands
/// of addresses. Thread-safe.
/// </summary>
internal sealed class VerdictStore
{
    private const long MaxSize = 8 << 20;

    // The objects and the table entry around the tests of a verdict.
    private const int Bookkeeping = 2048;

    private readonly ConcurrentDictionary<ulong, CompiledVerdict> _known = new(concurrencyLevel: 1, capacity: 0);
    private long _size;

    public CompiledVerdict? Find(ulong id) => _known.GetValueOrDefault(id);

    /// <summary>Not for a loop's thread.</summary>
    public CompiledVerdict Add(Verdict verdict)
    {
        var id = verdict.ComputeId();
        if (Find(id) is { } known)
            return known;
        if (Interlocked.Add(ref _size, Bookkeeping + verdict.Refusals.Sum(refusal => refusal.Clients.Size)) > MaxSize)
        {
            Volatile.Write(ref _size, 0);
            _known.Clear();
        }

        return _known[id] = new CompiledVerdict(verdict);
    }

    /// <summary>Has the broker repeat a lookup. Returns null if that fails, or no longer gives the verdict. May block.</summary>
    public CompiledVerdict? Fetch(BrokerClient broker, FileLookup lookup, ulong id)
    {
        if (broker.Call(BrokerRequest.Verdict, lookup.ToRequest(), out var descriptor) is null || descriptor < 0)
            return null;
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        using var reader = new BinaryReader(FolderLister.OpenStream(file, FileAccess.Read));
        reader.BaseStream.Position = 0;
        var verdict = Verdict.Read(reader);
        return verdict.ComputeId() == id ? Add(verdict) : null;
    }
}
