using HaActors.Actors.Messages;

namespace HaActors.Actors.Admin;

/// <summary>Finds what each node has reported of a frontend, backend or server. Made for one table.</summary>
internal sealed class TrafficIndex
{
    private readonly ILookup<string, string> _nodes;        // by backend, in the order of their names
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

    /// <summary>In the order of the nodes' names. A node that tells of a backend and not of one of its servers has carried nothing there.</summary>
    /// <param name="backend">Empty: <paramref name="name"/> is a frontend's.</param>
    /// <param name="name">Empty: the backend as a whole.</param>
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
