using Akka.Actor;
using Akka.Event;

namespace HaActors.Host.Logging;

/// <summary>
/// Suppresses redundant Akka log events. Akka logs up to three stack traces for each attempt to reach a node that is down, although the
/// cluster's own events already report that node once.
/// </summary>
internal static class AkkaLogFilter
{
    private const string Transport = "Akka.Remote.Transport.";

    /// <summary>True if the event is reported elsewhere or is irrelevant.</summary>
    public static bool IsSuppressed(LogEvent logged)
    {
        // Suppress Akka's shutdown notices, because the host itself logs why it is leaving the cluster.
        if (logged.LogClass == typeof(CoordinatedShutdown) && logged.LogLevel() == LogLevel.InfoLevel)
            return true;
        if (logged.LogClass?.FullName is not { } source || logged.LogLevel() < LogLevel.WarningLevel)
            return false;
        return source.StartsWith(Transport, StringComparison.Ordinal)
            || logged.Cause?.GetType().Name == "EndpointDisassociatedException"
            || IsAssociationFailure(logged.Message?.ToString() ?? "")
            || IsHeartbeatDelayWarning(logged.Message?.ToString() ?? "");
    }

    // Matches Akka's warnings about late heartbeats. They are redundant, because the redundancy thread reports CPU starvation and the
    // cluster reports unreachable nodes. In addition, the "Scheduled sending" warning is based on the wall clock, so it also fires whenever
    // the clock is set.
    private static bool IsHeartbeatDelayWarning(string text) =>
        text.Contains("Scheduled sending of heartbeat was delayed", StringComparison.Ordinal)
        || text.StartsWith("heartbeat interval is growing too large", StringComparison.Ordinal);

    private static bool IsAssociationFailure(string text) =>
        text.StartsWith("Tried to associate with unreachable", StringComparison.Ordinal)
        || text.StartsWith("Association ", StringComparison.Ordinal)
        || text.StartsWith("AssociationError ", StringComparison.Ordinal);
}
