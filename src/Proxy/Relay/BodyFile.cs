using System.Buffers;
using HaActors.Proxy.Core;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Relay;

/// <summary>
/// The older part of a <see cref="BodyBuffer"/>, queued in a temporary file. A disk thread runs one read or write at a time, with a buffer
/// that is not from the loop's pool, because it may outlast the request. All else happens on the loop's thread.
/// </summary>
/// <remarks>
/// A response's file that cannot grow becomes a ring. Its server would otherwise wait until the client has read all of it, and time out.
/// </remarks>
/// <param name="resume">Called after each read or write, until <see cref="Release"/>.</param>
internal sealed class BodyFile(EventLoop loop, SpoolUse use, Action resume)
{
    /// <summary>The size of a read or write, unless memory is short.</summary>
    public const int ChunkSize = 128 * 1024;

    /// <summary>The largest file of a body that can be streamed instead. The default of nginx's proxy_max_temp_file_size.</summary>
    public const long MaxOptionalLength = 1L << 30;

    private readonly SpoolSpace _space = loop.Layers.Get<SpoolSpace>();

    // The content in its order: what has been read, the file between the two offsets, and what is not written yet.
    private ArraySegment<byte> _output;
    private long _readOffset, _writeOffset;
    private ArraySegment<byte> _input;

    private SafeFileHandle? _file;
    private long _reserved;
    private long _ringLength = long.MaxValue;       // the offsets wrap around here
    private bool _cannotWrite;
    private bool _isBusy;
    private bool _isReleased;

    public long Count => _output.Count + (_writeOffset - _readOffset) + _input.Count;

    /// <summary>True if nothing more can be stored now. Nothing is lost.</summary>
    public bool IsFull => _cannotWrite || _writeOffset - _readOffset + _input.Count > _ringLength;

    /// <summary>True once a read has failed.</summary>
    public bool HasFailed { get; private set; }

    private bool IsRing => _ringLength != long.MaxValue;

    /// <summary>Takes a chunk from the queue, unless the disk is busy.</summary>
    public void Store(ref SegmentQueue source)
    {
        if (_isBusy || IsFull)
            return;
        if (_readOffset == _writeOffset)
            _readOffset = _writeOffset = 0;
        if (_input.Count == 0)
        {
            _input = Rent(Math.Min(source.Count, ChunkSize));
            source.Dequeue(_input);
        }

        if (IsFull)
            return;
        _isBusy = true;
        if (!_space.Queue.TryRun(Write))
            OnWritten(isWritten: false);
    }

    /// <summary>Returns the number of bytes copied; 0 if the caller must wait for the disk.</summary>
    public int Take(Span<byte> target)
    {
        if (_output.Count == 0 && !_isBusy && !HasFailed)
            FillOutput();
        var count = Math.Min(_output.Count, target.Length);
        if (count == 0)
            return 0;
        _output.AsSpan(0, count).CopyTo(target);
        _output = _output[count..];
        if (_output.Count == 0)
            Return(ref _output);
        return count;
    }

    public void Release()
    {
        _isReleased = true;
        if (_isBusy)
            return;
        Return(ref _output);
        Return(ref _input);
        if (_file is { } file)
            _space.Queue.Run(() => _space.Close(file, _reserved, use));
    }

    private void FillOutput()
    {
        if (_readOffset == _writeOffset)
        {
            (_output, _input) = (_input, default);
            return;
        }

        var size = loop.Memory.Budget.Pressure == MemoryPressure.None ? ChunkSize : loop.Memory.BufferSize;
        var buffer = Rent(LengthBeforeWrap(_readOffset, Math.Min(size, _writeOffset - _readOffset)));
        _isBusy = true;
        _space.Queue.Run(() => Read(buffer));
    }

    private int LengthBeforeWrap(long offset, long length) => (int)Math.Min(length, _ringLength - (offset % _ringLength));

    private void Write()
    {
        var isWritten = Attempt(TryWrite);
        loop.PostUnlessStopped(_ => OnWritten(isWritten));
    }

    private bool TryWrite()
    {
        _file ??= _space.TryOpen(use);
        if (_file is null || (!IsRing && !TryGrow(_file, _writeOffset + _input.Count)))
            return false;
        var first = LengthBeforeWrap(_writeOffset, _input.Count);
        RandomAccess.Write(_file, _input.AsSpan(0, first), _writeOffset % _ringLength);
        RandomAccess.Write(_file, _input.AsSpan(first), 0);
        return true;
    }

    private bool TryGrow(SafeFileHandle file, long length)
    {
        var growth = Math.Max(length - _reserved, 0);
        if ((use != SpoolUse.ScriptUpload && length > MaxOptionalLength) || !_space.TryReserve(file, growth, use))
            return false;
        _reserved += growth;
        return true;
    }

    private void OnWritten(bool isWritten)
    {
        if (isWritten)
        {
            _writeOffset += _input.Count;
            Return(ref _input);
        }
        else if (use == SpoolUse.Response && !IsRing && _writeOffset > 0)
        {
            _ringLength = _writeOffset;
        }
        else
        {
            _cannotWrite = true;
        }

        EndOperation();
    }

    private void Read(ArraySegment<byte> buffer)
    {
        var isRead = Attempt(() => RandomAccess.Read(_file!, buffer.AsSpan(), _readOffset % _ringLength) == buffer.Count);
        loop.PostUnlessStopped(_ => OnRead(buffer, isRead));
    }

    private void OnRead(ArraySegment<byte> buffer, bool isRead)
    {
        HasFailed = !isRead;
        _output = buffer;
        if (isRead)
            _readOffset += buffer.Count;
        else
            Return(ref _output);
        EndOperation();
    }

    private void EndOperation()
    {
        _isBusy = false;
        if (_isReleased)
            Release();
        else
            resume();
    }

    private static bool Attempt(Func<bool> operation)
    {
        try
        {
            return operation();
        }
        catch (Exception)
        {
            // An exception that left a disk thread would end the process.
            return false;
        }
    }

    private ArraySegment<byte> Rent(int length)
    {
        var array = ArrayPool<byte>.Shared.Rent(length);
        loop.Memory.Charge(array.Length);
        return new ArraySegment<byte>(array, 0, length);
    }

    private void Return(ref ArraySegment<byte> buffer)
    {
        if (buffer.Array is { } array)
        {
            loop.Memory.Release(array.Length);
            ArrayPool<byte>.Shared.Return(array);
        }

        buffer = default;
    }
}
