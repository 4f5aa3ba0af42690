using System.Numerics;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Http2;

/// <summary>
/// Limits the bytes that wait unsent in a client's socket, where an urgent response cannot overtake them. The limit (TCP_NOTSENT_LOWAT) is
/// what the connection sends in 6 to 12 ms, so that a fast client costs no additional wake-ups.
/// </summary>
internal struct UnsentLimit
{
    public const int Min = 16 * 1024;

    // The default maximum of a send buffer (net.ipv4.tcp_wmem).
    private const int Max = 4 << 20;

    // The kernel applies the limit only between packets of 64 kB, and a bulk buffer would wait behind those. Up to this limit, that
    // would multiply the wait, so the socket is queried before each batch of frames.
    private const int MaxQueried = LoopMemory.BulkBufferSize;

    private const int PeriodMilliseconds = 100;
    private const int LimitsPerPeriod = 8;

    private long _periodStart;
    private long _periodBytes;
    private long _previousBytes;
    private int _batchSize;
    private int _batchBytes;

    /// <summary>The limit in bytes; 0 until the connection has sent enough to need one.</summary>
    public int Value { get; private set; }

    /// <summary>True if more data must wait for <see cref="TryBeginBatch"/>.</summary>
    public readonly bool IsBatchFull => _batchBytes >= Math.Max(_batchSize, Min) && Value <= MaxQueried;

    /// <summary>Counts data that is about to be sent, and adapts the limit to the rate.</summary>
    public void Add(Connection socket, int count)
    {
        var elapsed = socket.Loop.Now - _periodStart;
        if (elapsed >= PeriodMilliseconds)
        {
            _previousBytes = _periodBytes * PeriodMilliseconds / elapsed;
            _periodBytes = 0;
            _periodStart = socket.Loop.Now;
        }

        _periodBytes += count;
        _batchBytes = Math.Min(_batchBytes + count, MaxQueried);
        if (_batchBytes >= Min)
            Adapt(socket);
    }

    /// <summary>Call it after the last batch has been written. If it returns false, an event follows when the socket has room.</summary>
    public bool TryBeginBatch(Connection socket)
    {
        var unsent = Sockets.UnsentBytes(socket.Fd);
        if (unsent >= Value)
        {
            _batchSize = 0;
            socket.RequestWritableEvent();
            return false;
        }

        // Batches grow while the network takes them at once, so that a short transfer on a fast network needs few system calls.
        _batchSize = Math.Clamp(unsent == 0 ? 2 * _batchSize : 0, Value, MaxQueried);
        _batchBytes = 0;
        return true;
    }

    private void Adapt(Connection socket)
    {
        var max = socket.Loop.Memory.Budget.Pressure == MemoryPressure.None ? Max : SocketBuffers.SmallSize;
        var wanted = Math.Clamp(Math.Max(_periodBytes, _previousBytes) / LimitsPerPeriod, Min, max);
        Value = 1 << BitOperations.Log2((ulong)wanted);
        if (socket.MaxUnsent != Value)
            socket.LimitUnsent(Value);
    }
}
