using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Formats the log lines for HTTP/2 connections that the proxy has closed: at most one a minute for each violation and each frontend or
/// backend. Used by the traffic supervisor.
/// </summary>
internal sealed class Http2Warnings(TimeProvider time)
{
    private readonly FaultLogThrottle _logged = new(time);

    /// <param name="timestamp">The time of the reading, from <see cref="TimeProvider.GetTimestamp"/>.</param>
    public IEnumerable<string> GetDueWarnings(IEnumerable<ViolationReport> reports, long timestamp)
    {
        foreach (var report in reports)
        {
            var (subject, peer) = report.IsServer ? ($"Backend {report.Name}", "server") : ($"Frontend {report.Name}", "client");
            if (!_logged.TryReport($"{subject} {report.Description}", report.Count, "", timestamp))
                continue;
            var frame = report.Frame is { } last ? $"last frame {last.Type}, stream {last.Stream}, length {last.Length}; " : "";
            yield return $"{subject}: closed the HTTP/2 connection of {peer} {report.Peer}: {report.Description} "
                + $"({frame}GOAWAY {report.Error}; {report.Count} so far).";
        }
    }
}
