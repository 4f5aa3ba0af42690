using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// Finds from each picture of the cluster what changed in who probes and in what is relied on. Of a check that all nodes run, the others' words
/// matter only until this node has one of its own.
/// </summary>
internal sealed class DutyRoster(ServiceSettings settings)
{
    private readonly string _self = settings.Node.Name;
    private readonly Dictionary<ServerName, CheckDuty> _told = [];
    private readonly Dictionary<ServerName, ImmutableArray<string>> _probers = [];
    private readonly HashSet<ServerName> _known = [];
    private ImmutableArray<Checked> _servers = ServersOf(settings);
    private ImmutableArray<Checked>? _undecided;     // null: to be found anew
    private ImmutableArray<string> _nodes = [];

    /// <summary>Goes by other settings from now on.</summary>
    /// <param name="changed">The backends whose checks begin anew.</param>
    public void Replace(ServiceSettings next, ImmutableHashSet<string> changed)
    {
        _servers = ServersOf(next);
        _undecided = null;
        _known.RemoveWhere(server => changed.Contains(server.Backend));
        foreach (var server in _told.Keys.Where(server => changed.Contains(server.Backend)))
            _told.Remove(server);
        _probers.Clear();
    }

    /// <summary>Takes down that there is a verdict, if it is one of this node's own.</summary>
    public void Note(ServerName server, HealthMessages.ServerChecked verdict)
    {
        if (verdict.Last.Code != ProbeCode.Unknown && _known.Add(server))
            _undecided = null;
    }

    /// <summary>What is to be told to whom.</summary>
    public IEnumerable<(ServerName Server, CheckDuty Duty)> Changes(ClusterPicture picture)
    {
        // Those that vote by what they see: a node that nobody reaches probes for nobody.
        ImmutableArray<string> nodes = [.. picture.View.Nodes.Values.Where(node => node.IsUp && node.Reachable).Select(node => node.Name)];
        if (!nodes.SequenceEqual(_nodes))
        {
            _nodes = nodes;
            _probers.Clear();
        }

        // As at a start: there is nobody to rely on, and no check thinks otherwise.
        if (_told.Count == 0 && nodes.All(node => node == _self))
            yield break;

        // Most servers of a large site are probed by all nodes, and pictures come several times a second.
        var undecided = _undecided ??= [.. _servers.Where(server => server.ProbedBy > 0 || !_known.Contains(server.Name))];
        foreach (var (name, address, probedBy) in undecided)
        {
            var duty = DutyOf(picture, name, address, probedBy);
            if (_told.GetValueOrDefault(name, CheckDuty.Alone) != duty)
            {
                _told[name] = duty;
                yield return (name, duty);
            }
        }
    }

    private CheckDuty DutyOf(ClusterPicture picture, ServerName server, string address, int count)
    {
        if (!_probers.TryGetValue(server, out var probers))
            _probers[server] = probers = ProbeDuty.Probers(server, _nodes, count);

        // A node that is no member yet sees nobody to rely on.
        var isOnDuty = count == 0 || !_nodes.Contains(_self) || probers.Contains(_self);
        return new CheckDuty(isOnDuty, ProbeDuty.Relied(picture, _self, server, address, probers));
    }

    private static ImmutableArray<Checked> ServersOf(ServiceSettings settings) =>
    [
        .. from backend in settings.Backends
           from server in backend.Servers
           let check = backend.CheckOf(server)
           where check is not null
           select new Checked(new ServerName(backend.Name, server.Name), server.Address, check.ProbedBy),
    ];

    private sealed record Checked(ServerName Name, string Address, int ProbedBy);
}
