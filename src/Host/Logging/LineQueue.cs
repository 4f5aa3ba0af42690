namespace HaActors.Host.Logging;

/// <summary>
/// Writes lines on its own thread. A caller waits for its line, so that a crash loses none. Once the output has kept a caller waiting for
/// too long, nobody waits until it has caught up, and lines that exceed the backlog are dropped. Thread-safe.
/// </summary>
/// <param name="onLost">Called with the cause for each line that is not written.</param>
internal sealed class LineQueue(TextWriter output, Action<string> onLost)
{
    public const string Stalled = "the output is not being read";

    /// <summary>In characters.</summary>
    internal const int MaxBacklog = 256 * 1024;

    public static readonly TimeSpan BriefTimeout = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private readonly Queue<string> _lines = [];     // the first is being written
    private long _written;
    private int _backlog;
    private bool _isRunning;
    private bool _isBehind;

    /// <summary>How long a caller waits for its line.</summary>
    public TimeSpan WriteTimeout { get; init; } = BriefTimeout;

    /// <summary>The number of the line that is being written; null if there is none.</summary>
    public long? CurrentLine
    {
        get
        {
            lock (_lines)
                return _lines.Count == 0 ? null : _written;
        }
    }

    public void Write(string line)
    {
        if (!TryWrite(line))
            onLost(Stalled);
    }

    /// <summary>Waits a limited time for the backlog.</summary>
    public void Flush(TimeSpan timeout)
    {
        lock (_lines)
            WaitUntilWritten(_written + _lines.Count, timeout);
    }

    private bool TryWrite(string line)
    {
        lock (_lines)
        {
            if (_backlog >= MaxBacklog)
                return false;
            _lines.Enqueue(line);
            _backlog += line.Length;
            Monitor.PulseAll(_lines);
            _isRunning = _isRunning || TryStart();
            if (!_isBehind && !WaitUntilWritten(_written + _lines.Count, WriteTimeout))
                _isBehind = true;
            return true;
        }
    }

    private bool WaitUntilWritten(long count, TimeSpan timeout)
    {
        var deadline = Environment.TickCount64 + (long)timeout.TotalMilliseconds;
        while (_written < count && deadline - Environment.TickCount64 is > 0 and var left)
            Monitor.Wait(_lines, (int)left);
        return _written >= count;
    }

    private bool TryStart()
    {
        try
        {
            new Thread(Run) { Name = "ha-log", IsBackground = true }.UnsafeStart();
            return true;
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            // The next line tries again.
            return false;
        }
    }

    private void Run()
    {
        while (WaitForLine() is { } line)
        {
            try
            {
                output.WriteLine(line);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or ObjectDisposedException)
            {
                // A full disk must not disrupt the node, especially during a graceful stop.
                onLost(error.Message);
            }

            lock (_lines)
            {
                _backlog -= _lines.Dequeue().Length;
                _written++;
                _isBehind &= _lines.Count > 0;
                Monitor.PulseAll(_lines);
            }
        }
    }

    private string? WaitForLine()
    {
        lock (_lines)
        {
            while (_lines.Count == 0 && _isRunning)
                _isRunning = Monitor.Wait(_lines, IdleTimeout) || _lines.Count > 0;
            return _isRunning ? _lines.Peek() : null;
        }
    }
}
