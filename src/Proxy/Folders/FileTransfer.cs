using System.Buffers;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Folders;

/// <summary>
/// Passes a file from the disk threads to a loop, one buffer at a time. The response and the buffer belong to a disk thread while a read
/// runs. The buffer is not from the loop's pool, because a read may outlast the request and the loop.
/// </summary>
internal sealed class FileTransfer(EventLoop loop, RequestContext request, FileResponse response) : IContentSource, IAwaitedWork
{
    private const int BufferSize = 64 * 1024;

    private byte[]? _buffer;
    private int _available;
    private bool _isReading;
    private bool _isReleased;

    public FileResponse Response => response;

    public bool IsComplete => !_isReading && _available == 0 && response.Remaining == 0;

    public bool HasFailed { get; private set; }

    public void Start()
    {
        loop.Memory.Charge(BufferSize);
        BeginRead();
    }

    public ReadOnlyMemory<byte> TakeNext()
    {
        if (_isReading || HasFailed)
            return default;
        var part = _buffer.AsMemory(0, _available);
        _available = 0;
        if (part.IsEmpty)
            BeginRead();
        return part;
    }

    public void Release()
    {
        if (_isReleased)
            return;
        _isReleased = true;
        loop.Memory.Release(BufferSize);
        if (!_isReading)
            Close();
    }

    void IAwaitedWork.Cancel(RequestContext waiting) => Release();

    private void BeginRead()
    {
        _isReading = true;
        DiskThreads.Run(Read);
    }

    private void Read()
    {
        int? count;
        try
        {
            if (response.Head is null)
                response.Open();
            count = response.Remaining > 0 ? response.Read(_buffer ??= ArrayPool<byte>.Shared.Rent(BufferSize)) : 0;
            if (response.Remaining == 0)
                response.Dispose();
        }
        catch (Exception)
        {
            // Fails the request. An exception that left this thread would end the process.
            count = null;
        }

        loop.PostUnlessStopped(_ => OnRead(count));
    }

    private void OnRead(int? count)
    {
        _isReading = false;
        _available = count ?? 0;
        HasFailed = count is null;
        if (_isReleased)
            Close();
        else
            request.Resume();
    }

    private void Close()
    {
        if (_buffer is not null)
            ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = null;
        if (response.IsOpen)
            DiskThreads.Run(response.Dispose);
    }
}
