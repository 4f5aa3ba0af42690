using System.Collections.Immutable;
using System.Diagnostics;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Scripts;

/// <summary>The counters and the latest log lines of all versions of a script. The node reads them once a second. Thread-safe.</summary>
internal sealed class ScriptStats
{
    /// <summary>The indexes in a <see cref="CounterCell"/>.</summary>
    public const int Calls = 0, Errors = 1, Nanoseconds = 2;

    public const int MaxLineLength = 500;
    public const int MaxLinesPerSecond = 20;

    private const int KeptSeconds = 4;
    private const int KeptLines = KeptSeconds * MaxLinesPerSecond;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, CounterCell> _cells = [];
    private readonly (long Timestamp, int Length)[] _lines = new (long, int)[KeptLines];
    private byte[]? _text;
    private long _lineCount;
    private long _dropped;

    public CounterCell CellOf(int loop)
    {
        lock (_lock)
            return _cells[loop] = _cells.GetValueOrDefault(loop) ?? new CounterCell(Nanoseconds + 1);
    }

    /// <param name="text">At most <see cref="MaxLineLength"/> bytes.</param>
    public void Log(ReadOnlySpan<byte> text)
    {
        lock (_lock)
        {
            var now = Stopwatch.GetTimestamp();
            var earlier = _lineCount - MaxLinesPerSecond;
            if (earlier >= 0 && now - _lines[earlier % KeptLines].Timestamp < Stopwatch.Frequency)
            {
                _dropped++;
                return;
            }

            var slot = (int)(_lineCount++ % KeptLines);
            text.CopyTo((_text ??= new byte[KeptLines * MaxLineLength]).AsSpan(slot * MaxLineLength, MaxLineLength));
            _lines[slot] = (now, text.Length);
        }
    }

    public ScriptCounters Read(ScriptSettings script)
    {
        lock (_lock)
        {
            var since = Stopwatch.GetTimestamp() - (KeptSeconds * Stopwatch.Frequency);
            var lines = from each in _lines.Take((int)Math.Min(_lineCount, KeptLines)).Index()
                        where each.Item.Timestamp > since
                        orderby each.Item.Timestamp
                        let text = Encoding.UTF8.GetString(_text!, each.Index * MaxLineLength, each.Item.Length)
                        select new ScriptLogLine(each.Item.Timestamp, text);
            ImmutableArray<CounterCell> cells = [.. _cells.Values];
            return new ScriptCounters(script.Name, script.Version)
            {
                Calls = cells.Sum(Calls),
                Errors = cells.Sum(Errors),
                Nanoseconds = cells.Sum(Nanoseconds),
                DroppedLines = _dropped,
                Lines = [.. lines],
            };
        }
    }
}
