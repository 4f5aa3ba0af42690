using HaActors.Config.Nodes;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Logging;

/// <summary>
/// Creates the loggers of the process and writes one line per event. Unlike the console provider of .NET, it writes synchronously, so a
/// crash loses no lines, and it reports write failures. Thread-safe.
/// </summary>
/// <param name="journal">Whether the output is the systemd journal, which reads the level from a line prefix (sd-daemon(3)).</param>
internal sealed class ProcessLog(TextWriter output, bool journal, TimeProvider time) : ILoggerFactory
{
    private readonly Lock _gate = new();

    /// <summary>Raised with the cause when a line could not be written, on the thread that wrote it.</summary>
    public event Action<string>? LineLost;

    /// <summary>The lowest level that is written. A change also applies to existing loggers.</summary>
    public LogLevel Level { get; set; } = LogLevel.Information;

    public ProcessLogFormat Format { get; set; }

    /// <summary>
    /// Creates a log on standard output. systemd sets JOURNAL_STREAM if that output goes to the journal (systemd.exec(5)).
    /// </summary>
    public static ProcessLog CreateForConsole(LogLevel level, ProcessLogFormat format)
    {
        var journal = !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("JOURNAL_STREAM"));
        return new ProcessLog(Console.Out, journal, TimeProvider.System) { Level = level, Format = format };
    }

    // Loggers are not cached, because category names include actor paths and the cache would grow without bound.
    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The process log has a single output.");

    void IDisposable.Dispose()
    {
        // Nothing to dispose: the caller owns the output, and nothing is buffered.
    }

    private void Write(in ProcessLogEntry entry)
    {
        var line = (Format, journal) switch
        {
            (ProcessLogFormat.Json, true) => entry.JournalPrefix + entry.ToJson(time.GetUtcNow()),
            (ProcessLogFormat.Json, false) => entry.ToJson(time.GetUtcNow()),
            (_, true) => entry.JournalPrefix + entry.ToText(),
            (_, false) => entry.ToText(time.GetUtcNow()),
        };
        try
        {
            lock (_gate)
                output.WriteLine(line);
        }
        catch (IOException e)
        {
            // A full disk must not disrupt the caller, especially during a graceful stop.
            LineLost?.Invoke(e.Message);
        }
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
