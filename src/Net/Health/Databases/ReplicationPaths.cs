using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Remembers which MariaDB servers of each backend are writable, and which servers the others replicate from. A named connection may
/// import unrelated data, and only these paths show whether it supplies the primary's. One per process. Thread-safe.
/// </summary>
internal sealed class ReplicationPaths(TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Dictionary<(string Backend, string Server), Report> _reports = [];

    /// <param name="id">The server's <c>server_id</c>.</param>
    /// <param name="sources">The IDs behind a replica's running connections; null for a primary.</param>
    public void Record(string backend, string server, string? id, string?[]? sources, CheckSettings check)
    {
        lock (_lock)
        {
            var now = time.GetElapsedTime(_start);
            foreach (var (key, _) in _reports.Where(each => each.Value.ValidUntil < now))
                _reports.Remove(key);
            _reports[(backend, server)] = new Report(id, sources, now + (2 * check.Inter) + check.EffectiveTimeout);
        }
    }

    /// <summary>
    /// Returns the IDs of the primaries, and of the replicas that get their data without passing through one server. Empty if the backend
    /// has no known primary.
    /// </summary>
    public HashSet<string?> FindSuppliers(string backend, string server)
    {
        List<Report> others;
        lock (_lock)
        {
            var now = time.GetElapsedTime(_start);
            others =
            [
                .. from each in _reports
                   where each.Key.Backend == backend && each.Key.Server != server && each.Value.ValidUntil >= now
                   select each.Value,
            ];
        }

        var suppliers = others.Where(report => report.Sources is null).Select(report => report.Id).ToHashSet();
        while (others.Find(report => !suppliers.Contains(report.Id) && suppliers.Overlaps(report.Sources ?? [])) is { } relay)
            suppliers.Add(relay.Id);
        return suppliers;
    }

    private sealed record Report(string? Id, string?[]? Sources, TimeSpan ValidUntil);
}
