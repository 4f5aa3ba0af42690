using HaActors.Host.Common;
using HaActors.Host.Logging;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports internal errors: in full to the log, and as one line to standard error.</summary>
internal static partial class CrashReport
{
    /// <summary>
    /// Installs handlers for unhandled exceptions on any thread. The redundancy engine's crash guard then removes the VIPs.
    /// </summary>
    public static void Install(ILogger logger, TextWriter errors)
    {
        AppDomain.CurrentDomain.UnhandledException += (_, args) =>
        {
            Report(args.ExceptionObject as Exception, logger, errors);
            Environment.Exit(ExitStatus.Fault);
        };
        TaskScheduler.UnobservedTaskException += (_, args) =>
        {
            LogTaskFailed(logger, args.Exception);
            args.SetObserved();
        };
    }

    public static void Report(Exception? error, ILogger logger, TextWriter errors)
    {
        LogInternalError(logger, error);
        PrintError($"internal error, the log has the details: {error?.GetBaseException().Message.ReplaceLineEndings(" ")}", errors);
    }

    /// <summary>Writes a message to standard error. If that fails or stalls, only the exit status reports the error.</summary>
    public static void PrintError(string message, TextWriter errors)
    {
        var output = new LineQueue(errors, _ => { });
        output.Write($"haactors: {message}");
        output.Flush(TimeSpan.FromSeconds(2));
    }

    [LoggerMessage(LogLevel.Error, "a background task failed")]
    private static partial void LogTaskFailed(ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Error, "internal error")]
    private static partial void LogInternalError(ILogger logger, Exception? error);
}
