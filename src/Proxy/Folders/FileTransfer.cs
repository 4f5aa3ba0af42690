using System.Buffers;
using HaActors.Net.Native;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Folders;

/// <summary>
/// Reads a part of a file, one buffer at a time: on the loop if the page cache has it, and otherwise on a disk thread. The buffer is not
/// from the loop's pool, because a read may outlast the request and the loop. For a plain socket, a disk thread fills a pipe instead,
/// which spares both copies. The loop cannot call sendfile(2) itself, because that waits for the disk.
/// </summary>
internal sealed class FileTransfer : IContentSource
{
    private const int BufferSize = 64 * 1024;

    // Below this length, the copies cost less than the two changes of thread.
    private const int MinPipeLength = 256 * 1024;

    private readonly EventLoop _loop;
    private readonly RequestContext _request;
    private readonly OpenFile _file;
    private readonly long _end;
    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
    private LinkedListNode<Action>? _ticket;
    private Pipe? _pipe;
    private bool _canSplice = true;
    private long _position;
    private int _available;
    private bool _isReading;
    private bool _isReleased;

    public FileTransfer(EventLoop loop, RequestContext request, OpenFile file, (long Start, long End) part)
    {
        _loop = loop;
        _request = request;
        file.Retain();
        _file = file;
        _position = part.Start;
        _end = part.End;
        loop.Memory.Charge(BufferSize);
    }

    public bool IsComplete => _position == _end;

    public bool HasFailed { get; private set; }

    public bool PrefersPipe => _canSplice && _end - _position >= MinPipeLength;

    private Span<byte> NextPart => _buffer.AsSpan(0, (int)Math.Min(BufferSize, _end - _position));

    public ReadOnlyMemory<byte> TakeNext()
    {
        if (_isReading || HasFailed)
            return default;
        var count = _available > 0 ? _available : PathCalls.ReadCached(_file.Handle, NextPart, _position);
        _available = 0;
        if (count <= 0)
        {
            _isReading = true;
            _ticket = _file.Queue.Run(Read);
            return default;
        }

        _position += count;
        return _buffer.AsMemory(0, count);
    }

    public Pipe? TakePipe()
    {
        if (_isReading || HasFailed || _available > 0)
            return null;
        if (_pipe is { } filled)
        {
            _pipe = null;
            _position += filled.Length;
            // The user's pipes may have reached their limit, or the file system may not support splice. A read reports any real error.
            _canSplice = filled.Length >= MinPipeLength;
            return filled;
        }

        // Cached pages must not wait behind other requests' reads from a slow disk.
        if (PrefersPipe && _file.Queue.HasFreeThread)
            _pipe = _loop.Memory.RentPipe();
        _isReading = _pipe is not null;
        if (_isReading)
            _ticket = _file.Queue.Run(FillPipe);
        return null;
    }

    public void Release()
    {
        _isReleased = true;
        _loop.Memory.Release(BufferSize);
        if (_pipe is not null)
            _loop.Memory.ForgetPipe();
        if (!_isReading || _file.Queue.TryCancel(_ticket))
            Close();
    }

    private void FillPipe()
    {
        _pipe!.FillFromFile((int)_file.Handle.DangerousGetHandle(), _position, (int)Math.Min(LoopMemory.PipeSize, _end - _position));
        _loop.PostUnlessStopped(_ => EndRead());
    }

    private void Read()
    {
        int count;
        try
        {
            count = PathCalls.Read(_file.Handle, NextPart, _position);
        }
        catch (Exception)
        {
            // Fails the request. An exception that left this thread would end the process.
            count = 0;
        }

        _loop.PostUnlessStopped(_ => OnRead(count));
    }

    /// <param name="count">0 if the disk has failed, or the file has become shorter.</param>
    private void OnRead(int count)
    {
        _available = count;
        HasFailed = count == 0;
        EndRead();
    }

    private void EndRead()
    {
        _isReading = false;
        if (_isReleased)
            Close();
        else
            _request.Resume();
    }

    private void Close()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _pipe?.Dispose();
        _file.Release();
    }
}
