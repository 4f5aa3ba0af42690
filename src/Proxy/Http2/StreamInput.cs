using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;

namespace HaActors.Proxy.Http2;

/// <summary>
/// The message received on a stream: its heads as text, then the content of the body. The trailers are kept separately. Bytes are read
/// directly from the receive buffer and are queued only if not read immediately. Used only on the loop's thread.
/// </summary>
internal struct StreamInput(StreamMemory memory)
{
    private SegmentQueue _queue = new(memory.Buffers);
    private ReadOnlyMemory<byte> _borrowed;    // uncopied bytes that follow the queued ones; valid only during the current event
    private int _headBytes;          // unread bytes that belong to heads
    private PooledBuffer _trailers;
    private int _trailersLength;
    private bool _isEnded;
    private bool _isEndDelivered;       // the reader has seen the end

    /// <summary>The body bytes that have not been read.</summary>
    public readonly int UnreadBody => Unread - _headBytes;

    /// <summary>True if a read would return data or the end of the stream.</summary>
    public readonly bool IsReadable => Unread > 0 || (_isEnded && !_isEndDelivered);

    /// <summary>True once the whole body has been received.</summary>
    public readonly bool IsEnded => _isEnded;

    /// <summary>The field lines of the trailers, without an empty line. Valid until <see cref="Clear"/>.</summary>
    public readonly ReadOnlySpan<byte> Trailers => _trailers.Span[.._trailersLength];

    private readonly int Unread => _queue.Count + _borrowed.Length;

    /// <summary>
    /// True if another head can be queued. The check is needed because flow control does not limit how many interim responses a server
    /// sends.
    /// </summary>
    public readonly bool HasRoomForHead(int count) => _headBytes + count <= StreamMemory.BlockSize;

    /// <summary>Begins a message.</summary>
    public void Begin()
    {
        _borrowed = default;
        _headBytes = _trailersLength = 0;
        _isEnded = _isEndDelivered = false;
    }

    /// <summary>Adds a head.</summary>
    /// <param name="isEnd">True if there is no body.</param>
    public void AddHead(ReadOnlyMemory<byte> bytes, bool isEnd)
    {
        Add(bytes);
        _headBytes += bytes.Length;
        // A message without a body is complete with its head, so no separate end of stream is delivered.
        _isEnded = _isEndDelivered = isEnd;
    }

    /// <summary>Adds body data.</summary>
    public void AddData(ReadOnlyMemory<byte> bytes, bool isEnd)
    {
        if (!bytes.IsEmpty)
            Add(bytes);
        EndIfLast(isEnd);
    }

    /// <summary>Adds the trailers, which end the body.</summary>
    public void AddTrailers(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            _trailers = memory.Buffers.Rent(bytes.Length);
            _trailersLength = bytes.Length;
            bytes.CopyTo(_trailers.Span);
        }

        EndIfLast(isEnd: true);
    }

    /// <summary>Queues the unread bytes at the end of the event that delivered them.</summary>
    public void QueueUnreadBytes()
    {
        if (_borrowed.IsEmpty)
            return;
        _queue.Enqueue(_borrowed.Span);
        _borrowed = default;
    }

    /// <summary>Reads heads or content, never both at once.</summary>
    /// <param name="consumed">
    /// Receives the number of body bytes among those read. The sender's window is replenished by this amount.
    /// </param>
    /// <returns>The bytes read. 0 means the end or no data yet; see <see cref="IsEnded"/>.</returns>
    public int Read(Span<byte> buffer, out int consumed)
    {
        var size = buffer.Length;
        consumed = 0;
        if (_headBytes > 0)
        {
            var part = Math.Min(_headBytes, size);
            Dequeue(buffer[..part]);
            _headBytes -= part;
            return part;
        }

        consumed = Math.Min(Unread, size);
        Dequeue(buffer[..consumed]);
        // The end counts as delivered only after a read has returned 0. A reader that forwards until close needs that empty read.
        _isEndDelivered = _isEnded && consumed == 0;
        return consumed;
    }

    /// <summary>Discards unread data.</summary>
    public void Clear()
    {
        _queue.Clear();
        _trailers.Return();
        Begin();
        _isEnded = _isEndDelivered = true;
    }

    private void EndIfLast(bool isEnd)
    {
        if (!isEnd || _isEnded)
            return;
        _isEnded = true;
        _isEndDelivered = false;
    }

    private void Add(ReadOnlyMemory<byte> bytes)
    {
        QueueUnreadBytes();
        _borrowed = bytes;
    }

    private void Dequeue(Span<byte> target)
    {
        var queued = Math.Min(target.Length, _queue.Count);
        _queue.Dequeue(target[..queued]);
        var rest = target[queued..];
        _borrowed.Span[..rest.Length].CopyTo(rest);
        _borrowed = _borrowed[rest.Length..];
    }
}
