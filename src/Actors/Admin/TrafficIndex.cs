using HaActors.Actors.Messages;

namespace HaActors.Actors.Admin;

/// <summary>Looks up each node's traffic report for a frontend, backend or server. Built once per table.</summary>
internal sealed class TrafficIndex
{
    private readonly ILookup<string, string> _nodes;        // by backend, sorted by node name
    private readonly Dictionary<(string Node, string Backend, string Name), ClusterMessages.ServerSessions> _entries = [];

    public TrafficIndex(IReadOnlyCollection<ClusterMessages.TrafficReport> reports)
    {
        _nodes = reports.DistinctBy(report => (report.Backend, report.Node))
            .OrderBy(report => report.Node, StringComparer.Ordinal)
            .ToLookup(report => report.Backend, report => report.Node);
        foreach (var report in reports)
        {
            foreach (var entry in report.Servers)
                _entries[(report.Node, report.Backend, entry.Server)] = entry;
        }
    }

    public ClusterMessages.ServerSessions? Find((string Node, string Backend, string Name) key) => _entries.GetValueOrDefault(key);

    /// <summary>
    /// Returns the entries in node name order. A node that reports a backend but omits one of its servers has sent no traffic to that
    /// server.
    /// </summary>
    /// <param name="backend">Empty if <paramref name="name"/> is a frontend.</param>
    /// <param name="name">Empty for the backend as a whole.</param>
    public IEnumerable<(string Node, ClusterMessages.ServerSessions Entry)> Of(string backend, string name)
    {
        foreach (var node in _nodes[backend])
        {
            if (_entries.TryGetValue((node, backend, name), out var entry))
                yield return (node, entry);
            else if (backend.Length > 0 && name.Length > 0)
                yield return (node, new ClusterMessages.ServerSessions(name, 0, 0));
        }
    }
}
