using HaActors.Config;
using HaActors.Net.Proxy.Log;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Logging;

/// <summary>Opens the session log of a node.</summary>
internal static partial class SessionLogs
{
    /// <summary>Returns a log that stays disabled unless one is configured.</summary>
    /// <exception cref="IOException">The log file cannot be opened.</exception>
    public static SessionLog Open(HostSettings settings) => new(OpenSink(settings), settings.SessionLog?.Sample ?? 1);

    /// <summary>Returns a handler that applies the settings of each reload to a log.</summary>
    public static Action<HostSettings> CreateReloadHandler(SessionLog log, HostSettings current, ILogger logger)
    {
        var applied = current.SessionLog;
        return next =>
        {
            try
            {
                if (next.SessionLog != applied)
                    log.Configure(OpenSink(next), next.SessionLog?.Sample ?? 1);
                applied = next.SessionLog;
            }
            catch (IOException e)
            {
                LogReopenFailed(logger, e.Message);
            }
        };
    }

    /// <summary>
    /// Returns the reason why a reload could not switch to the new log file, or null if it could. As a side effect, creates that file.
    /// </summary>
    public static string? ValidateFileChange(HostSettings before, HostSettings after)
    {
        try
        {
            if (after.SessionLog != before.SessionLog && after.SessionLog is { File: { Length: > 0 } file })
                new FileSink(file).Dispose();
            return null;
        }
        catch (IOException e)
        {
            return $"ha.log.sessions.to: {e.Message}";
        }
    }

    /// <summary>Returns a warning if the log file evidently cannot be opened. Does not create the file.</summary>
    public static IEnumerable<string> FindWarnings(HostSettings settings)
    {
        if (settings.SessionLog is not { File: { Length: > 0 } file })
            yield break;
        var folder = Path.GetDirectoryName(file);
        if (Directory.Exists(file))
            yield return $"ha.log.sessions.to = {file}: is a folder, so a node would not start";
        else if (!Directory.Exists(folder))
            yield return $"ha.log.sessions.to = {file}: there is no folder {folder} on this machine, so a node would not start";
    }

    /// <summary>Reopens the file after log rotation. Logs a warning if that fails.</summary>
    public static void Reopen(SessionLog? log, ILogger logger)
    {
        try
        {
            log?.Reopen();
        }
        catch (IOException e)
        {
            LogReopenFailed(logger, e.Message);
        }
    }

    private static ILogSink? OpenSink(HostSettings settings) => settings.SessionLog switch
    {
        null => null,
        { Syslog: { } target } log => new SyslogSink(target, log.Facility, settings.Services.Node.Name, log.Tag),
        { File: { Length: > 0 } file } => new FileSink(file),
        _ => new StreamSink(Console.OpenStandardOutput()),
    };

    [LoggerMessage(LogLevel.Warning, "ha.log.sessions.to: {Reason}; logging continues in the previously opened file")]
    private static partial void LogReopenFailed(ILogger logger, string reason);
}
