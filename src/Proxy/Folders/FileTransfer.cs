using System.Buffers;
using HaActors.Net.Folders;
using HaActors.Net.Native;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Folders;

/// <summary>
/// Reads a part of a file, one buffer at a time: on the loop if the page cache has it, and otherwise on a disk thread. The buffer is not
/// from the loop's pool, because a read may outlast the request and the loop.
/// </summary>
internal sealed class FileTransfer : IContentSource
{
    private const int BufferSize = 64 * 1024;

    private readonly EventLoop _loop;
    private readonly RequestContext _request;
    private readonly DiskQueue _queue;
    private readonly SafeFileHandle _file;
    private readonly long _end;
    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
    private long _position;
    private int _available;
    private bool _isReading;
    private bool _isReleased;

    /// <param name="file">The transfer disposes of it.</param>
    public FileTransfer(EventLoop loop, RequestContext request, DiskQueue queue, SafeFileHandle file, (long Start, long End) part)
    {
        _loop = loop;
        _request = request;
        _queue = queue;
        _file = file;
        _position = part.Start;
        _end = part.End;
        loop.Memory.Charge(BufferSize);
    }

    public bool IsComplete => _position == _end;

    public bool HasFailed { get; private set; }

    private Span<byte> NextPart => _buffer.AsSpan(0, (int)Math.Min(BufferSize, _end - _position));

    public ReadOnlyMemory<byte> TakeNext()
    {
        if (_isReading || HasFailed)
            return default;
        var count = _available > 0 ? _available : PathCalls.ReadCached(_file, NextPart, _position);
        _available = 0;
        if (count <= 0)
        {
            _isReading = true;
            _queue.Run(Read);
            return default;
        }

        _position += count;
        return _buffer.AsMemory(0, count);
    }

    public void Release()
    {
        _isReleased = true;
        _loop.Memory.Release(BufferSize);
        if (!_isReading)
            Close();
    }

    private void Read()
    {
        int count;
        try
        {
            count = RandomAccess.Read(_file, NextPart, _position);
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
        _isReading = false;
        _available = count;
        HasFailed = count == 0;
        if (_isReleased)
            Close();
        else
            _request.Resume();
    }

    private void Close()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _queue.Run(_file.Dispose);
    }
}
