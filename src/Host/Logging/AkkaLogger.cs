using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Logging;
using Microsoft.Extensions.Logging;
using AkkaLevel = Akka.Event.LogLevel;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace HaActors.Host.Logging;

/// <summary>
/// Forwards an actor system's log events to the process log. Akka creates one per actor system, from the type name in its
/// configuration.
/// </summary>
public sealed partial class AkkaLogger : ReceiveActor
{
    private readonly ILoggerFactory _logs = LoggingSetup.GetLoggerFactory(Context.System);

    public AkkaLogger()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(Write);
    }

    private void Write(LogEvent logged)
    {
        if (AkkaLogFilter.IsSuppressed(logged))
            return;
        var level = ToLogLevel(logged.LogLevel());
        var source = FormatSource(logged);
        // Akka.Remote logs its connections (associations) whenever a peer restarts. These messages are dropped, because the cluster's own
        // events already report the relevant changes.
        if (level <= LogLevel.Information
            && (source.StartsWith("remoting", StringComparison.Ordinal)
                || logged.LogClass?.Namespace?.StartsWith("Akka.Remote", StringComparison.Ordinal) == true))
        {
            return;
        }

        LogActorEvent(_logs.CreateLogger(source), level, FormatMessage(logged, level));
    }

    /// <summary>Network failures are logged as one line. Only errors need a stack trace.</summary>
    private static string FormatMessage(LogEvent logged, LogLevel level)
    {
        var text = $"{logged.Message}";
        if (level >= LogLevel.Error)
            return logged.Cause is null ? text : $"{text}: {logged.Cause}";
        var firstLine = text.Split('\n')[0].TrimEnd();
        return logged.Cause is null ? firstLine : $"{firstLine}: {logged.Cause.GetBaseException().Message}";
    }

    /// <summary>
    /// Returns an actor's path without its address. For other sources, such as <c>remoting(akka://ha)</c>, returns the part before the
    /// address, or the class name.
    /// </summary>
    private static string FormatSource(LogEvent logged)
    {
        var source = logged.LogSource ?? "";
        var user = source.IndexOf("/user/", StringComparison.Ordinal);
        if (user >= 0)
            return source[(user + "/user/".Length)..];
        var name = source.Split('(')[0].Trim();
        return name.Length is 0 || name.Contains('/', StringComparison.Ordinal) ? logged.LogClass?.Name ?? "akka" : name;
    }

    private static LogLevel ToLogLevel(AkkaLevel level) => level switch
    {
        AkkaLevel.DebugLevel => LogLevel.Debug,
        AkkaLevel.InfoLevel => LogLevel.Information,
        AkkaLevel.WarningLevel => LogLevel.Warning,
        _ => LogLevel.Error,
    };

    [LoggerMessage("{Text}")]
    private static partial void LogActorEvent(ILogger logger, LogLevel level, string text);
}
