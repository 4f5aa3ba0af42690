using System.Buffers;
using HaActors.Proxy.Core;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Relay;

/// <summary>
/// The older part of a <see cref="BodyBuffer"/>, queued in a temporary file. A disk thread runs one read or write at a time, with a buffer
/// that is not from the loop's pool, because it may outlast the request. All else happens on the loop's thread.
/// </summary>
/// <param name="isOptional">See <see cref="SpoolSpace.TryOpen"/>.</param>
/// <param name="resume">Called after each read or write, until <see cref="Release"/>.</param>
internal sealed class BodyFile(EventLoop loop, bool isOptional, Action resume)
{
    /// <summary>The size of a read or write, unless memory is short.</summary>
    public const int ChunkSize = 128 * 1024;

    private readonly SpoolSpace _space = loop.Layers.Get<SpoolSpace>();

    // The content in its order: what has been read, the file between the two offsets, and what is not written yet.
    private ArraySegment<byte> _output;
    private long _readOffset, _writeOffset;
    private ArraySegment<byte> _input;

    private SafeFileHandle? _file;
    private long _reserved;
    private bool _isBusy;
    private bool _isReleased;

    public long Count => _output.Count + (_writeOffset - _readOffset) + _input.Count;

    /// <summary>True once a write has failed. Nothing is lost, but nothing more can be stored.</summary>
    public bool IsFull { get; private set; }

    /// <summary>True once a read has failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Takes a chunk from the queue, unless the disk is busy.</summary>
    public void Store(ref SegmentQueue source)
    {
        if (_isBusy || IsFull)
            return;
        if (_readOffset == _writeOffset)
            _readOffset = _writeOffset = 0;
        _input = Rent(Math.Min(source.Count, ChunkSize));
        source.Dequeue(_input);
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
            _space.Queue.Run(() => _space.Close(file, _reserved));
    }

    private void FillOutput()
    {
        if (_readOffset == _writeOffset)
        {
            (_output, _input) = (_input, default);
            return;
        }

        var size = loop.Memory.Budget.Pressure == MemoryPressure.None ? ChunkSize : loop.Memory.BufferSize;
        var buffer = Rent((int)Math.Min(size, _writeOffset - _readOffset));
        _isBusy = true;
        _space.Queue.Run(() => Read(buffer));
    }

    private void Write()
    {
        var isWritten = Attempt(TryWrite);
        loop.PostUnlessStopped(_ => OnWritten(isWritten));
    }

    private bool TryWrite()
    {
        _file ??= _space.TryOpen(isOptional);
        var growth = Math.Max(_writeOffset + _input.Count - _reserved, 0);
        if (_file is null || !_space.TryReserve(_file, growth, isOptional))
            return false;
        _reserved += growth;
        RandomAccess.Write(_file, _input.AsSpan(), _writeOffset);
        return true;
    }

    private void OnWritten(bool isWritten)
    {
        IsFull = !isWritten;
        if (isWritten)
        {
            _writeOffset += _input.Count;
            Return(ref _input);
        }

        EndOperation();
    }

    private void Read(ArraySegment<byte> buffer)
    {
        var isRead = Attempt(() => RandomAccess.Read(_file!, buffer.AsSpan(), _readOffset) == buffer.Count);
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
