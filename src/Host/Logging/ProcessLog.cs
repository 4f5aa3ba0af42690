using HaActors.Config.Nodes;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Logging;

/// <summary>
/// Creates the loggers of the process and writes one line per event. Unlike the console provider of .NET, it loses no lines in a crash,
/// never blocks on a stalled output, and reports the lines that it loses. Thread-safe.
/// </summary>
internal sealed class ProcessLog : ILoggerFactory
{
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(1);

    private readonly LineQueue _output;
    private readonly bool _isJournal;
    private readonly TimeProvider _time;

    /// <param name="journal">Whether the output is the systemd journal, which reads the level from a line prefix (sd-daemon(3)).</param>
    /// <param name="writeTimeout">See <see cref="LineQueue.WriteTimeout"/>. Null for a minute, which suits only a command.</param>
    public ProcessLog(TextWriter output, bool journal, TimeProvider time, TimeSpan? writeTimeout = null)
    {
        _output = new LineQueue(output, cause => LineLost?.Invoke(cause)) { WriteTimeout = writeTimeout ?? TimeSpan.FromMinutes(1) };
        _isJournal = journal;
        _time = time;
    }

    /// <summary>Raised with the cause when a line could not be written, on any thread.</summary>
    public event Action<string>? LineLost;

    /// <inheritdoc cref="LineQueue.CurrentLine"/>
    public long? CurrentLine => _output.CurrentLine;

    /// <summary>The lowest level that is written. A change also applies to existing loggers.</summary>
    public LogLevel Level { get; set; } = LogLevel.Information;

    public ProcessLogFormat Format { get; set; }

    /// <summary>
    /// Creates a log on standard output. systemd sets JOURNAL_STREAM if that output goes to the journal (systemd.exec(5)).
    /// </summary>
    public static ProcessLog CreateForConsole(LogLevel level, ProcessLogFormat format)
    {
        var journal = !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("JOURNAL_STREAM"));
        var output = new StandardOutputWriter();
        return new ProcessLog(output, journal, TimeProvider.System, LineQueue.BriefTimeout) { Level = level, Format = format };
    }

    // Loggers are not cached, because category names include actor paths and the cache would grow without bound.
    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The process log has a single output.");

    // The caller owns the output.
    void IDisposable.Dispose() => _output.Flush(FlushTimeout);

    private void Write(in ProcessLogEntry entry)
    {
        var line = (Format, _isJournal) switch
        {
            (ProcessLogFormat.Json, true) => entry.JournalPrefix + entry.ToJson(_time.GetUtcNow()),
            (ProcessLogFormat.Json, false) => entry.ToJson(_time.GetUtcNow()),
            (_, true) => entry.JournalPrefix + entry.ToText(),
            (_, false) => entry.ToText(_time.GetUtcNow()),
        };
        _output.Write(line);
    }

    private sealed class Logger(ProcessLog log, string category) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => logLevel >= log.Level && logLevel != LogLevel.None;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
                return;
            var values = state as IEnumerable<KeyValuePair<string, object?>> ?? [];
            log.Write(new ProcessLogEntry(logLevel, category, formatter(state, exception), values, exception));
        }
    }
}
