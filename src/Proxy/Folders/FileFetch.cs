using HaActors.Net.Common;
using HaActors.Net.Folders;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Folders;

/// <summary>
/// A request that waits for a lookup. It stands in for the request's content until the stage responds. Used on the loop's thread, except
/// for <see cref="Load"/>.
/// </summary>
/// <param name="mustBeFresh">See <see cref="StaticFile.IsFresh"/>.</param>
internal sealed class FileFetch(EventLoop loop, RequestContext request, FileLoader loader, ServedFolder folder, bool mustBeFresh)
    : WheelTimer, IContentSource, IAwaitedWork
{
    /// <summary>How many milliseconds a lookup may take before an expired file is served instead.</summary>
    public const long StaleAfter = 1000;

    private volatile bool _hasEnded;
    private OpenFile? _open;
    private long _deadline;

    /// <summary>Null if the lookup has not ended in time, and no expired file can be served.</summary>
    public StaticFile? File { get; private set; }

    bool IContentSource.IsComplete => true;

    bool IContentSource.HasFailed => false;

    /// <summary>Returns false if the folder's queue is full or stuck.</summary>
    /// <param name="accepted">The codings that the client accepts.</param>
    /// <param name="expired">The previous result if it needs no disk, or null.</param>
    public bool TryStart(byte[] key, FileLookup lookup, FileCodings accepted, StaticFile? expired)
    {
        if (!folder.Queue.TryRun(() => Load(key, lookup, accepted)))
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

    private void Load(byte[] key, FileLookup lookup, FileCodings accepted)
    {
        if (_hasEnded)
            return;
        var loaded = loader.Load(folder, key, lookup, mustBeFresh);
        if (loaded.SelectCoding(accepted) is not FileCodings.None and var coding)
        {
            loaded.Open?.Release();
            byte[] siblingKey = [.. key];
            ServedFolder.SetCoding(siblingKey, coding);
            loaded = loader.Load(folder, siblingKey, lookup with { Coding = coding }, mustBeFresh);
        }

        loop.PostUnlessStopped(_ => OnLoaded(loaded));
    }

    private void OnLoaded(StaticFile loaded)
    {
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

    private void End()
    {
        _hasEnded = true;
        loop.Wheel.Cancel(this);
    }
}
