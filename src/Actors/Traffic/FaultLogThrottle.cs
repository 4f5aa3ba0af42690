namespace HaActors.Actors.Traffic;

/// <summary>
/// Throttles the logging of frequent failures, such as those of server connections. The first failure and any failure with a new cause are
/// logged immediately. A repeated cause is logged once a minute.
/// </summary>
internal sealed class FaultLogThrottle(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (long Count, string Cause, long At)> _reported = [];

    /// <summary>Keeps the state of the given servers and discards that of all others.</summary>
    public void Retain(IReadOnlySet<string> servers)
    {
        foreach (var server in _reported.Keys.Where(server => !servers.Contains(server)))
            _reported.Remove(server);
    }

    /// <summary>Returns true, and records the reading, if it should be reported.</summary>
    /// <param name="count">The total number of failures.</param>
    /// <param name="cause">The cause of the last failure.</param>
    /// <param name="timestamp">The time of the reading, from <see cref="TimeProvider.GetTimestamp"/>.</param>
    public bool TryReport(string server, long count, string cause, long timestamp)
    {
        if (count == 0)
            return false;

        if (_reported.TryGetValue(server, out var last)
            && (count <= last.Count || (last.Cause == cause && time.GetElapsedTime(last.At, timestamp) < Interval)))
        {
            return false;
        }

        _reported[server] = (count, cause, timestamp);
        return true;
    }
}
