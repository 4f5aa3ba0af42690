using HaActors.Config;
using HaActors.Host.Worker;
using HaActors.Proxy.Log;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Logging;

/// <summary>Opens the session log of a node.</summary>
internal static partial class SessionLogs
{
    // LogsDirectory of the systemd unit.
    private const string ServiceFolder = "/var/log/haactors";

    /// <summary>Returns the configured destination; null if the log is off.</summary>
    public static AccessLog? TargetOf(HostSettings settings) => settings.SessionLog switch
    {
        null => null,
        { Syslog: { } daemon } log =>
            new("", new SyslogTarget(daemon, log.Facility, settings.Services.Node.Name, log.Tag), log.Sample, log.Mask),
        var log => new(log.File, null, log.Sample, log.Mask),
    };

    /// <summary>Returns a handler that applies the settings of each reload to the log.</summary>
    public static Action<HostSettings> CreateReloadHandler(Action<AccessLog?> configure, HostSettings current, ILogger logger)
    {
        var applied = current.SessionLog;
        return next =>
        {
            try
            {
                if (next.SessionLog != applied)
                    configure(TargetOf(next));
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
            if (after.SessionLog != before.SessionLog && after.SessionLog is { File.Length: > 0 })
                LogState.Close(LogState.OpenFile(TargetOf(after)));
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
        else if (folder == ServiceFolder && !Directory.Exists(folder))
            yield return $"ha.log.sessions.to = {file}: the systemd service creates {folder}; create it if you start the node another way";
        else if (!Directory.Exists(folder))
            yield return $"ha.log.sessions.to = {file}: there is no folder {folder} on this machine, so a node would not start";
    }

    /// <summary>Reopens the file after log rotation. Logs a warning if that fails.</summary>
    public static void Reopen(WorkerProxy proxy, ILogger logger)
    {
        try
        {
            proxy.ReopenLog();
        }
        catch (IOException e)
        {
            LogReopenFailed(logger, e.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "ha.log.sessions.to: {Reason}; logging continues in the previously opened file")]
    private static partial void LogReopenFailed(ILogger logger, string reason);
}
