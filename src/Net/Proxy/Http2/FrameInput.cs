using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>How far the reading of frames came.</summary>
internal enum FramesState
{
    /// <summary>An event will tell more.</summary>
    Waiting,

    /// <summary>There is more to read at once; others should have their turn first.</summary>
    Yielded,

    /// <summary>The peer has finished sending.</summary>
    Ended,

    /// <summary>The socket is broken.</summary>
    Broken,

    /// <summary>The peer has broken the rules.</summary>
    Failed,
}

/// <summary>
/// Cuts what a connection receives into frames. DATA is handed on as it comes, all others as a whole. Only what cannot be dealt with yet is kept. Used by
/// the loop's thread.
/// </summary>
internal sealed unsafe class FrameInput(StreamMemory memory, Http2Connection connection)
{
    // Reads in one go before other connections get their turn.
    private const int TurnsBeforeYield = 4;

    private byte* _kept;
    private int _count;
    private bool _isUndealt;        // nobody has looked at what is kept
    private bool _awaitsPreface;
    private int _dataLeft, _paddingLeft;
    private bool _isLastData;
    private Http2Stream? _stream;   // of the DATA frame that is under way; null: nobody wants it

    /// <summary>Begins with what somebody else has received.</summary>
    /// <param name="awaitsPreface">The peer begins with <see cref="FrameHeader.Preface"/>.</param>
    public void Begin(ReadOnlySpan<byte> received, bool awaitsPreface)
    {
        (_dataLeft, _paddingLeft, _stream, _awaitsPreface) = (0, 0, null, awaitsPreface);
        fixed (byte* bytes = received)
            Keep(bytes, received.Length, isUndealt: !received.IsEmpty);
    }

    /// <summary>Reads what there is.</summary>
    public FramesState Read(Connection socket)
    {
        for (var turn = 0; ;)
        {
            if (_isUndealt && connection.Output.IsCrowded)
                return FramesState.Waiting;
            var have = _count;
            if (have > 0)
                Buffer.MemoryCopy(_kept, memory.Input, StreamMemory.InputSize, have);
            if (!_isUndealt)
            {
                if (!socket.Readable)
                    return FramesState.Waiting;
                if (turn++ == TurnsBeforeYield)
                    return FramesState.Yielded;
                var got = socket.Receive(memory.Input + have, StreamMemory.InputSize - have);
                if (got <= 0)
                    return got == 0 ? FramesState.Ended : Connection.WouldBlock() ? FramesState.Waiting : FramesState.Broken;
                have += got;
            }

            var dealt = Deal(memory.Input, have);
            if (connection.HasFailed)
                return FramesState.Failed;
            Keep(memory.Input + dealt, have - dealt, isUndealt: connection.Output.IsCrowded);
        }
    }

    /// <summary>Forgets what is kept.</summary>
    public void Drop() => Keep(null, 0, isUndealt: false);

    /// <summary>The stream is closed; what still comes for it is nobody's.</summary>
    public void Forget(Http2Stream stream)
    {
        if (ReferenceEquals(stream, _stream))
            _stream = null;
    }

    private void Keep(byte* bytes, int count, bool isUndealt)
    {
        if (count > 0 && _kept == null)
            _kept = memory.Rent();
        if (count > 0)
            Buffer.MemoryCopy(bytes, _kept, StreamMemory.BlockSize, count);
        else if (_kept != null)
            memory.Return(_kept);
        if (count == 0)
            _kept = null;
        (_count, _isUndealt) = (count, isUndealt && count > 0);
    }

    /// <returns>Bytes that were dealt with.</returns>
    private int Deal(byte* bytes, int have)
    {
        var at = 0;
        if (_awaitsPreface)
        {
            var start = new ReadOnlySpan<byte>(bytes, Math.Min(have, FrameHeader.Preface.Length));
            if (!FrameHeader.Preface.StartsWith(start))
                connection.Fail(Http2Violation.InvalidPreface);
            if (start.Length < FrameHeader.Preface.Length)
                return 0;
            at = start.Length;
            _awaitsPreface = false;
        }

        while (at < have && !connection.HasFailed && !connection.Output.IsCrowded)
        {
            if (_dataLeft + _paddingLeft > 0)
            {
                at += PassData(bytes + at, have - at);
                continue;
            }

            if (have - at < FrameHeader.Size)
                break;
            var header = FrameHeader.Read(new ReadOnlySpan<byte>(bytes + at, FrameHeader.Size));
            if (!connection.Expects(header))
                break;
            var payload = bytes + at + FrameHeader.Size;
            if (header.Type == FrameType.Data)
            {
                var isPadded = header.Has(FrameFlags.Padded) && header.Length > 0;
                if (isPadded && have - at == FrameHeader.Size)
                    break;
                at += FrameHeader.Size + (isPadded ? 1 : 0);
                BeginData(header, isPadded ? *payload : -1);
                continue;
            }

            if (have - at < FrameHeader.Size + header.Length)
                break;
            at += FrameHeader.Size + header.Length;
            connection.Take(header, new ReadOnlySpan<byte>(payload, header.Length));
        }

        return at;
    }

    /// <param name="padding">Bytes at the end of the frame; -1: it has not even their number.</param>
    private void BeginData(in FrameHeader header, int padding)
    {
        var length = header.Length - (padding < 0 ? 0 : 1);
        if (header.Has(FrameFlags.Padded) && padding is < 0 || padding > length)
        {
            connection.Fail(Http2Violation.InvalidPadding);
            return;
        }

        _stream = connection.TakeData(header, isEmpty: length == Math.Max(padding, 0));
        _paddingLeft = Math.Max(padding, 0);
        _dataLeft = length - _paddingLeft;
        _isLastData = header.Has(FrameFlags.EndStream);
        if (header.Length > _dataLeft)
            _stream?.GiveWindow(header.Length - _dataLeft);
        if (_dataLeft == 0)
            Give(null, 0, _isLastData);
    }

    private int PassData(byte* bytes, int count)
    {
        if (_dataLeft == 0)
        {
            count = Math.Min(count, _paddingLeft);
            _paddingLeft -= count;
            return count;
        }

        count = Math.Min(count, _dataLeft);
        _dataLeft -= count;
        Give(bytes, count, _isLastData && _dataLeft == 0);
        return count;
    }

    private void Give(byte* bytes, int count, bool isEnd)
    {
        if (_stream is not { } stream)
            return;
        var error = stream.ReceiveData(bytes, count, isEnd);
        if (error != Http2Error.None)
            connection.Break(stream, error);
    }
}
