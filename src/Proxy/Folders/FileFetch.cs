using HaActors.Net.Common;
using HaActors.Net.Folders;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Folders;

/// <summary>
/// A request that waits for a lookup. It stands in for the request's content until the stage responds. Used on the loop's thread, except
/// for <see cref="Load"/>.
/// </summary>
internal sealed class FileFetch(EventLoop loop, RequestContext request, FileLoader loader, ServedFolder folder)
    : WheelTimer, IContentSource, IAwaitedWork
{
    /// <summary>How many milliseconds a lookup may take before an expired file is served instead.</summary>
    public const long StaleAfter = 1000;

    private volatile bool _hasEnded;
    private SafeFileHandle? _handle;
    private long _deadline;

    public ServedFolder Folder => folder;

    /// <summary>Null if the lookup has not ended in time, and no expired file can be served.</summary>
    public StaticFile? File { get; private set; }

    bool IContentSource.IsComplete => true;

    bool IContentSource.HasFailed => false;

    /// <summary>Returns false if the folder's queue is full or stuck.</summary>
    /// <param name="accepted">The codings that the client accepts.</param>
    /// <param name="expired">The previous result, or null.</param>
    public bool TryStart(byte[] key, FileLookup lookup, FileCodings accepted, StaticFile? expired)
    {
        if (!folder.Queue.TryRun(() => Load(key, lookup, accepted)))
            return false;
        File = expired;
        _deadline = loop.Now + (expired is null ? (long)DiskQueue.Deadline.TotalMilliseconds : StaleAfter);
        loop.Wheel.Set(this, _deadline);
        return true;
    }

    /// <summary>Returns the open file of a <see cref="File"/> that is not in memory. The caller then owns it.</summary>
    public SafeFileHandle TakeHandle()
    {
        var handle = _handle!;
        _handle = null;
        return handle;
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
        if (_handle is not null)
            folder.Queue.Run(TakeHandle().Dispose);
    }

    ReadOnlyMemory<byte> IContentSource.TakeNext() => default;

    void IAwaitedWork.Cancel(RequestContext waiting) => Release();

    private void Load(byte[] key, FileLookup lookup, FileCodings accepted)
    {
        if (_hasEnded)
            return;
        var loaded = loader.Load(key, lookup);
        if (loaded.File.SelectCoding(accepted) is not FileCodings.None and var coding)
        {
            loaded.Handle?.Dispose();
            byte[] siblingKey = [.. key];
            ServedFolder.SetCoding(siblingKey, coding);
            loaded = loader.Load(siblingKey, lookup with { Coding = coding });
        }

        loop.PostUnlessStopped(_ => OnLoaded(loaded));
    }

    private void OnLoaded(LoadedFile loaded)
    {
        if (_hasEnded)
        {
            if (loaded.Handle is { } unused)
                folder.Queue.Run(unused.Dispose);
            return;
        }

        File = loaded.File;
        _handle = loaded.Handle;
        End();
        request.Resume();
    }

    private void End()
    {
        _hasEnded = true;
        loop.Wheel.Cancel(this);
    }
}
