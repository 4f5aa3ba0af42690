using HaActors.Net.Folders;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Log;

/// <summary>A destination for log lines. Called only on the log's thread; never throws.</summary>
public interface ILogSink : IDisposable
{
    /// <summary>Writes one line, given without a line ending. The buffer is not retained.</summary>
    /// <returns>The number of lines found to be lost, which may include earlier ones.</returns>
    int Write(ReadOnlySpan<byte> line);

    /// <summary>Like <see cref="Write"/>, for a line that cannot be parsed if it is truncated.</summary>
    int WriteWhole(ReadOnlySpan<byte> line) => Write(line);

    /// <summary>Ends a batch, which may be empty, and sends its buffered lines.</summary>
    /// <returns>See <see cref="Write"/>.</returns>
    int Flush();
}

/// <summary>
/// Formats the loops' records as lines on its own thread. A slow disk or a full socket can delay or drop lines, but never delays a session.
/// </summary>
public sealed class SessionLog : IDisposable
{
    // Lines are batched for this long, so that a burst costs one write. Under load the interval is shorter, because formatting a large
    // batch would delay an event loop that shares the processor.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(5);
    private const int BusyLines = 100;

    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(2);

    // The number of records, about 250 bytes each, that one loop may queue. Together with their request text, they take 3 MB per loop.
    private const int Capacity = 8192;
    private const int TextCapacity = 1024 * 1024;

    // Enough for the longest request line and captured headers with every byte escaped, plus the other fields.
    private const int MaxLineLength = 32 * 1024;

    private readonly Lock _lock = new();      // never held while writing
    private readonly EventFd _wake = new();   // unlike a wait handle, it takes no lock on a loop's thread
    private readonly List<Lazy<SessionRing>> _ringsOfLoops = [];
    private readonly LogClock _clock = new();
    private readonly byte[] _line = new byte[MaxLineLength];
    private readonly byte[] _text = new byte[RequestLogText.MaxLength];
    private volatile SessionRing[] _rings = [];
    private volatile ILogSink? _configured;
    private volatile RecordMasker? _masker;
    private ILogSink? _inUse;                 // the sink that the thread has adopted and must dispose of
    private Thread? _thread;
    private volatile bool _isDisposed;
    private bool _isAsleep;
    private long _lost;
    private long _taken;

    /// <inheritdoc cref="Configure"/>
    public SessionLog(ILogSink? sink, int sample = 1) => Configure(sink, sample);

    public bool IsEnabled => _configured is not null;

    /// <summary>See <see cref="Configure"/>.</summary>
    public int Sample { get; private set; }

    /// <summary>Lines lost because a ring was full or the sink rejected them.</summary>
    public long Dropped => _rings.Sum(ring => ring.Dropped) + Volatile.Read(ref _lost);

    /// <summary>
    /// Sets the log destination, starting with the next batch. The log thread and the ring buffers are created when a destination is first
    /// set.
    /// </summary>
    /// <param name="sink">Disposed of by the log. Null turns logging off.</param>
    /// <param name="sample">One in this many successful sessions is logged, 1-1000000. Failed sessions are always logged.</param>
    /// <param name="mask">Applies to the addresses of clients; null to log them whole.</param>
    public void Configure(ILogSink? sink, int sample, AddressMask? mask = null)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                sink?.Dispose();
                return;
            }

            // When logging is turned off, the former sink still receives what is queued.
            if (sink is not null)
                _masker = mask is null ? null : new RecordMasker(mask);
            if (sink is not null && _thread is null)
            {
                _rings = [.. _ringsOfLoops.Select(ring => ring.Value)];
                _inUse = sink;
                _thread = NamedThread.Create("ha-session-log", Run);
                _thread.Start();
            }

            // Closing a file may wait for its disk.
            if (_configured != _inUse && _configured is { } unused)
                DiskThreads.Run(unused.Dispose);
            (Sample, _configured) = (sample, sink);
            _wake.Signal();
        }
    }

    /// <summary>Registers the ring buffer of a loop. It exists whenever <see cref="IsEnabled"/> is true.</summary>
    internal Lazy<SessionRing> CreateRing()
    {
        var ring = new Lazy<SessionRing>(() => new SessionRing(Capacity, TextCapacity) { OnAdded = WakeIfAsleep });
        lock (_lock)
        {
            _ringsOfLoops.Add(ring);
            if (_thread is not null)
                _rings = [.. _rings, ring.Value];
        }

        return ring;
    }

    /// <summary>Writes the remaining records and stops the thread. Gives up if the destination has stalled.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            if (_thread is null)
                _wake.Dispose();
            else
                _wake.Signal();
        }

        for (var before = -1L; _thread is not null && before != Volatile.Read(ref _taken);)
        {
            before = Volatile.Read(ref _taken);
            if (_thread.Join(StallTimeout))
                return;
        }
    }

    private void Run()
    {
        var poll = new PollSet(_wake.Fd);
        for (var (lines, isLast) = (0, false); !isLast;)
        {
            if (lines == 0)
                SleepUntilNeeded(poll);
            else
                poll.Wait((long)(lines < BusyLines ? Interval : BusyInterval).TotalNanoseconds);
            if (poll.IsReady(0))
                _wake.Drain();
            isLast = _isDisposed;
            var former = _inUse;
            lock (_lock)
                _inUse = _configured;
            if (former != _inUse && former is FileSink previous && _inUse is FileSink next)
            {
                CountLost(previous.Flush());
                next.Continue(previous);
            }

            // When logging is turned off, the former sink still receives what is queued.
            lines = (_inUse ?? former) is { } sink ? WriteAll(sink) : 0;
            if (former != _inUse)
                former?.Dispose();
        }

        _wake.Dispose();
        _inUse?.Dispose();
    }

    private void SleepUntilNeeded(PollSet poll)
    {
        // A full barrier: either this thread sees a new record, or its loop sees the flag.
        Interlocked.Exchange(ref _isAsleep, true);
        var isIdle = _inUse is null || Array.TrueForAll(_rings, ring => ring.IsEmpty);
        poll.Wait(isIdle ? -1 : 0);
        Volatile.Write(ref _isAsleep, false);
    }

    // The thread sleeps only after an interval without lines, so a busy loop never has to wake it.
    private void WakeIfAsleep()
    {
        if (Volatile.Read(ref _isAsleep) && Interlocked.Exchange(ref _isAsleep, false))
            _wake.Signal();
    }

    /// <summary>Writes all queued records and returns their number.</summary>
    private int WriteAll(ILogSink sink)
    {
        _clock.Set(DateTimeOffset.Now, Environment.TickCount64);
        var lines = 0;
        foreach (var ring in _rings)
        {
            while (ring.TryTake(out var record, _text))
            {
                lines++;
                Volatile.Write(ref _taken, _taken + 1);
                var line = new LogLineWriter(_line);
                var text = _masker is { } masker ? masker.Apply(ref record, _text) : _text;
                record.Format.Append(ref line, record, text, _clock);
                var needsWholeLine = record.Format.NeedsWholeLine || record.Http.FieldsLength > 0;
                CountLost(needsWholeLine ? sink.WriteWhole(line.Written) : sink.Write(line.Written));
            }
        }

        CountLost(sink.Flush());
        return lines;
    }

    private void CountLost(int lines)
    {
        if (lines > 0)
            Volatile.Write(ref _lost, _lost + lines);
    }
}
