using HaActors.Net.Common;
using HaActors.Net.Folders;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Folders;

/// <summary>
/// A request that waits for a lookup. It stands in for the request's content until the stage responds. Used on the loop's thread.
/// </summary>
/// <param name="mustBeFresh">See <see cref="StaticFile.IsFresh"/>.</param>
/// <param name="batches">Null without a broker.</param>
internal sealed class FileFetch(
    EventLoop loop, RequestContext request, FileLoader loader, BatchPool<LookupBatch>? batches, ServedFolder folder, bool mustBeFresh)
    : WheelTimer, IContentSource, IAwaitedWork
{
    /// <summary>How many milliseconds a lookup may take before an expired file is served instead.</summary>
    public const long StaleAfter = 1000;

    private volatile bool _hasEnded;
    private OpenFile? _open;
    private long _deadline;
    private byte[] _key = [];
    private FileCodings _accepted;

    /// <summary>Null if the lookup has not ended in time, and no expired file can be served.</summary>
    public StaticFile? File { get; private set; }

    bool IContentSource.IsComplete => true;

    bool IContentSource.HasFailed => false;

    /// <summary>Returns false if the folder's queue is full or stuck.</summary>
    /// <param name="accepted">The codings that the client accepts.</param>
    /// <param name="expired">The previous result if it needs no disk, or null.</param>
    public bool TryStart(byte[] key, FileLookup lookup, FileCodings accepted, StaticFile? expired)
    {
        _key = key;
        _accepted = accepted;
        if (!TryBatch(key, lookup) && !folder.Queue.TryRun(LoadIfAwaited(key, lookup)))
            return false;
        File = expired;
        _deadline = loop.Now + (expired is null ? (long)DiskQueue.Deadline.TotalMilliseconds : StaleAfter);
        loop.Wheel.Set(this, _deadline);
        return true;
    }

    public override void Expire()
    {
        if (loop.Now < _deadline)
        {
            loop.Wheel.Set(this, _deadline);
            return;
        }

        End();
        request.Resume();
    }

    public void Release()
    {
        End();
        _open?.Release();
        _open = null;
    }

    ReadOnlyMemory<byte> IContentSource.TakeNext() => default;

    void IAwaitedWork.Cancel(RequestContext waiting) => Release();

    /// <summary>Continues a batched lookup on a disk thread. It must end even without the request, to replace the expired file.</summary>
    public void Repeat(PendingLookup pending) => folder.Queue.Run(() => Post(loader.Load(pending)));

    /// <summary>Like <see cref="Repeat"/>, for a file that the broker has opened.</summary>
    public void Read(PendingLookup pending, FoundFile found) => folder.Queue.Run(() => Post(loader.Complete(pending, found)));

    public void OnLoaded(StaticFile loaded)
    {
        if (loaded.Lookup.Coding == FileCodings.None && loaded.SelectCoding(_accepted) is not FileCodings.None and var coding)
        {
            loaded.Open?.Release();
            LoadSibling(loaded.Lookup with { Coding = coding });
            return;
        }

        if (_hasEnded)
        {
            loaded.Open?.Release();
            return;
        }

        File = loaded;
        _open = loaded.Open;
        End();
        request.Resume();
    }

    private void LoadSibling(FileLookup lookup)
    {
        byte[] key = [.. _key];
        ServedFolder.SetCoding(key, lookup.Coding);
        if (!TryBatch(key, lookup))
            folder.Queue.Run(() => Post(loader.Load(folder, key, lookup, mustBeFresh)));
    }

    private bool TryBatch(byte[] key, FileLookup lookup)
    {
        if (!LookupBatch.Accepts(folder, lookup) || batches?.Find(folder) is not { } batch)
            return false;
        batch.Add(this, loader.Begin(folder, key, lookup));
        return true;
    }

    private Action LoadIfAwaited(byte[] key, FileLookup lookup) => () =>
    {
        if (!_hasEnded)
            Post(loader.Load(folder, key, lookup, mustBeFresh));
    };

    private void Post(StaticFile loaded) => loop.PostUnlessStopped(_ => OnLoaded(loaded));

    private void End()
    {
        _hasEnded = true;
        loop.Wheel.Cancel(this);
    }
}
