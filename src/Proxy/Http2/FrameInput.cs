using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;

namespace HaActors.Proxy.Http2;

/// <summary>The result of reading frames.</summary>
internal enum FrameReadResult
{
    /// <summary>Nothing more can be read until the next event.</summary>
    Waiting,

    /// <summary>More can be read, but other connections run first.</summary>
    Yielded,

    /// <summary>The peer has finished sending.</summary>
    Ended,

    /// <summary>The socket has failed.</summary>
    Broken,

    /// <summary>The peer has violated the protocol.</summary>
    Failed,
}

/// <summary>
/// Splits a connection's input into frames. DATA is delivered as it arrives; other frames are delivered whole. Only bytes that cannot be
/// processed yet are buffered. Used only on the loop's thread.
/// </summary>
internal sealed class FrameInput(StreamMemory memory, Http2Connection connection)
{
    // The consecutive reads before yielding to other connections.
    private const int TurnsBeforeYield = 4;

    private PooledBuffer _pending;
    private int _count;
    private bool _isUnparsed;        // the pending bytes have not been parsed yet
    private bool _awaitsPreface;
    private int _dataLeft, _paddingLeft;
    private bool _isLastData;
    private Http2Stream? _stream;   // the target of the current DATA frame; null discards it

    public bool HasPending => _count > 0;

    /// <summary>Starts with bytes that were already received.</summary>
    /// <param name="awaitsPreface">True if the peer starts with <see cref="FrameHeader.Preface"/>.</param>
    public void Begin(ReadOnlySpan<byte> received, bool awaitsPreface)
    {
        (_dataLeft, _paddingLeft, _stream, _awaitsPreface) = (0, 0, null, awaitsPreface);
        StorePending(received, isUnparsed: !received.IsEmpty);
    }

    /// <summary>Reads and processes the available frames.</summary>
    public FrameReadResult Read(Connection socket)
    {
        for (var turn = 0; ;)
        {
            if (_isUnparsed && connection.Output.IsBackedUp)
                return FrameReadResult.Waiting;
            var available = _count;
            if (available > 0)
                _pending.Span[..available].CopyTo(memory.Input);
            if (!_isUnparsed)
            {
                if (!socket.Readable)
                    return FrameReadResult.Waiting;
                if (turn++ == TurnsBeforeYield)
                    return FrameReadResult.Yielded;
                var received = socket.Receive(memory.Input.AsSpan(available));
                if (received <= 0)
                {
                    return received == 0
                        ? FrameReadResult.Ended
                        : Connection.WouldBlock() ? FrameReadResult.Waiting : FrameReadResult.Broken;
                }

                available += received;
            }

            var consumed = ParseFrames(memory.Input, available);
            if (connection.HasFailed)
                return FrameReadResult.Failed;
            StorePending(memory.Input.AsSpan(consumed..available), isUnparsed: connection.Output.IsBackedUp);
        }
    }

    /// <summary>Discards the buffered bytes.</summary>
    public void Clear() => StorePending(default, isUnparsed: false);

    /// <summary>Discards the rest of the current DATA frame if it belongs to this closed stream.</summary>
    public void DetachStream(Http2Stream stream)
    {
        if (ReferenceEquals(stream, _stream))
            _stream = null;
    }

    private void StorePending(ReadOnlySpan<byte> bytes, bool isUnparsed)
    {
        _count = bytes.Length;
        _isUnparsed = isUnparsed && !bytes.IsEmpty;
        if (bytes.IsEmpty)
        {
            _pending.Return();
            return;
        }

        memory.Buffers.EnsureSize(ref _pending, bytes.Length);
        bytes.CopyTo(_pending.Span);
    }

    /// <returns>The bytes consumed.</returns>
    private int ParseFrames(byte[] bytes, int available)
    {
        var at = 0;
        if (_awaitsPreface)
        {
            var start = bytes.AsSpan(0, Math.Min(available, FrameHeader.Preface.Length));
            if (!FrameHeader.Preface.StartsWith(start))
                connection.Fail(Http2Violation.InvalidPreface);
            if (start.Length < FrameHeader.Preface.Length)
                return 0;
            at = start.Length;
            _awaitsPreface = false;
        }

        while (at < available && !connection.HasFailed && !connection.Output.IsBackedUp)
        {
            if (_dataLeft + _paddingLeft > 0)
            {
                at += ConsumeData(bytes.AsMemory(at, available - at));
                continue;
            }

            if (available - at < FrameHeader.Size)
                break;
            var header = FrameHeader.Read(bytes.AsSpan(at, FrameHeader.Size));
            if (!connection.ValidateFrame(header))
                break;
            var payload = at + FrameHeader.Size;
            if (header.Type == FrameType.Data)
            {
                var isPadded = header.Has(FrameFlags.Padded) && header.Length > 0;
                if (isPadded && available - at == FrameHeader.Size)
                    break;
                at += FrameHeader.Size + (isPadded ? 1 : 0);
                BeginData(header, isPadded ? bytes[payload] : -1);
                continue;
            }

            if (available - at < FrameHeader.Size + header.Length)
                break;
            at += FrameHeader.Size + header.Length;
            connection.ProcessFrame(header, bytes.AsMemory(payload, header.Length));
        }

        return at;
    }

    /// <param name="padding">The padding length, or -1 if the frame has no Pad Length field.</param>
    private void BeginData(in FrameHeader header, int padding)
    {
        var length = header.Length - (padding < 0 ? 0 : 1);
        if (header.Has(FrameFlags.Padded) && padding is < 0 || padding > length)
        {
            connection.Fail(Http2Violation.InvalidPadding);
            return;
        }

        _stream = connection.OnDataFrame(header, isEmpty: length == Math.Max(padding, 0));
        _paddingLeft = Math.Max(padding, 0);
        _dataLeft = length - _paddingLeft;
        _isLastData = header.Has(FrameFlags.EndStream);
        if (header.Length > _dataLeft)
            _stream?.ReleaseWindow(header.Length - _dataLeft);
        if (_dataLeft == 0)
            DeliverData(default, _isLastData);
    }

    private int ConsumeData(ReadOnlyMemory<byte> bytes)
    {
        var count = bytes.Length;
        if (_dataLeft == 0)
        {
            count = Math.Min(count, _paddingLeft);
            _paddingLeft -= count;
            return count;
        }

        count = Math.Min(count, _dataLeft);
        _dataLeft -= count;
        DeliverData(bytes[..count], _isLastData && _dataLeft == 0);
        return count;
    }

    private void DeliverData(ReadOnlyMemory<byte> bytes, bool isEnd)
    {
        if (_stream is not { } stream)
            return;
        var error = stream.ReceiveData(bytes, isEnd);
        if (error != Http2Error.None)
            connection.FailStream(stream, error);
    }
}
