using System.Buffers;
using System.Buffers.Text;
using HaActors.Net.Proxy.Http;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// What one stream has received, as a reader of HTTP/1 gets it: the head as text, the body as it is or in chunks, and trailers behind it. Bytes are read
/// where they were received; what nobody reads at once is queued. Used by the loop's thread.
/// </summary>
internal unsafe struct StreamInput(StreamMemory memory)
{
    // Four digits of a size with CRLF, and CRLF behind the chunk.
    private const int ChunkFrame = 4 + 2 + 2;

    private SegmentQueue _queue = new(memory);
    private byte* _borrowed;    // follows the queue, and is valid until the event is over
    private int _borrowedCount;
    private int _head;          // unread bytes that belong to heads
    private byte* _trailers;    // a rented block
    private int _trailersLength;
    private bool _isChunked;
    private bool _isEnded;
    private bool _isOver;       // the reader has been told the end

    /// <summary>Bytes of the body that wait to be read.</summary>
    public readonly int Waiting => Unread - _head;

    /// <summary>A read would yield something.</summary>
    public readonly bool IsReadable => Unread > 0 || (_isEnded && !_isOver);

    /// <summary>All of the body has been received.</summary>
    public readonly bool IsEnded => _isEnded;

    /// <summary>The field lines of the trailers, without an empty line. Valid until <see cref="Drop"/>.</summary>
    public readonly ReadOnlySpan<byte> Trailers => new(_trailers, _trailersLength);

    private readonly int Unread => _queue.Count + _borrowedCount;

    /// <summary>Whether another head can be queued. Flow control does not limit a server's interim responses.</summary>
    public readonly bool HasRoomForHead(int count) => _head + count <= StreamMemory.BlockSize;

    /// <summary>Begins a message.</summary>
    public void Begin() => (_borrowedCount, _head, _trailersLength, _isChunked, _isEnded, _isOver) = (0, 0, 0, false, false, false);

    /// <summary>Takes in a head.</summary>
    /// <param name="isChunked">It tells of a body in chunks.</param>
    /// <param name="isEnd">There is no body.</param>
    public void AddHead(byte* bytes, int count, bool isChunked, bool isEnd)
    {
        Add(bytes, count);
        _head += count;
        _isChunked = isChunked;
        // Nobody asks for the end of a body that is not there.
        _isEnded = _isOver = isEnd;
    }

    /// <summary>Takes in a part of the body.</summary>
    public void AddData(byte* bytes, int count, bool isEnd)
    {
        if (count > 0)
            Add(bytes, count);
        End(isEnd);
    }

    /// <summary>Takes in the fields behind the body, which has ended with them.</summary>
    public void AddTrailers(byte* bytes, int count)
    {
        if (count > 0)
        {
            _trailers = memory.Rent();
            _trailersLength = count;
            Buffer.MemoryCopy(bytes, _trailers, StreamMemory.BlockSize, count);
        }

        End(isEnd: true);
    }

    /// <summary>The event is over in which they were taken in: keeps what was not read.</summary>
    public void Keep()
    {
        _queue.Enqueue(_borrowed, _borrowedCount);
        _borrowedCount = 0;
    }

    /// <summary>Reads.</summary>
    /// <param name="consumed">Bytes of the body among them, for which the sender gets window.</param>
    /// <returns>0: the end, or nothing yet; see <see cref="IsEnded"/>.</returns>
    public int Read(byte* buffer, int size, out int consumed)
    {
        consumed = 0;
        if (_head > 0)
        {
            var part = Math.Min(_head, size);
            Take(buffer, part);
            _head -= part;
            return part;
        }

        if (!_isChunked)
        {
            consumed = Math.Min(Unread, size);
            Take(buffer, consumed);
            // Who passes on whatever comes wants to read the end as well.
            _isOver = _isEnded && consumed == 0;
            return consumed;
        }

        var count = 0;
        if (Waiting > 0 && size > ChunkFrame)
        {
            consumed = Math.Min(Math.Min(Waiting, size - ChunkFrame), 0xFFFF);
            Utf8Formatter.TryFormat(consumed, new Span<byte>(buffer, size), out count, new StandardFormat('x'));
            "\r\n"u8.CopyTo(new Span<byte>(buffer + count, 2));
            Take(buffer + count + 2, consumed);
            count += 2 + consumed;
            "\r\n"u8.CopyTo(new Span<byte>(buffer + count, 2));
            count += 2;
        }

        // HTTP/1 gets short trailers only. Another stream takes them from Trailers, whatever their length.
        var trailers = _trailersLength + 2 <= ChunkFilter.MaxTrailerBytes ? Trailers : default;
        if (_isEnded && !_isOver && Waiting == 0 && size - count >= 5 + trailers.Length)
        {
            "0\r\n"u8.CopyTo(new Span<byte>(buffer + count, 3));
            trailers.CopyTo(new Span<byte>(buffer + count + 3, trailers.Length));
            count += 3 + trailers.Length;
            "\r\n"u8.CopyTo(new Span<byte>(buffer + count, 2));
            count += 2;
            _isOver = true;
        }

        return count;
    }

    /// <summary>Forgets what nobody has read.</summary>
    public void Drop()
    {
        _queue.Clear();
        if (_trailers != null)
            memory.Return(_trailers);
        _trailers = null;
        Begin();
        _isEnded = _isOver = true;
    }

    private void End(bool isEnd)
    {
        if (!isEnd || _isEnded)
            return;
        _isEnded = true;
        _isOver = false;
    }

    private void Add(byte* bytes, int count)
    {
        Keep();
        _borrowed = bytes;
        _borrowedCount = count;
    }

    private void Take(byte* to, int count)
    {
        var queued = Math.Min(count, _queue.Count);
        _queue.Dequeue(to, queued);
        count -= queued;
        Buffer.MemoryCopy(_borrowed, to + queued, count, count);
        _borrowed += count;
        _borrowedCount -= count;
    }
}
