using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Serving;

/// <summary>
/// Compares the sites and services that the nodes can serve. Only checks of servers and folders count. Failed requests do not, because
/// clients could cause them. Other frontends can prevent a move, but cause one only through a VIP's <c>requires</c>. Pure.
/// </summary>
internal sealed class SiteComparison
{
    private readonly ClusterSnapshot _snapshot;
    private readonly ServiceMap _map;
    private readonly List<string> _nodes;
    private readonly List<ServiceFault> _faults;
    private readonly List<ServiceFault> _allFaults;
    private readonly HashSet<(string Node, string Backend)> _failed;

    public SiteComparison(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var check = new ServiceCheck(settings, snapshot);
        _snapshot = snapshot;
        _map = ServiceMap.Of(settings);
        _nodes = [.. check.Nodes];
        _allFaults = [.. _nodes.SelectMany(check.FindFaults).Where(fault => fault.DisablesBackend)];
        _faults = _allFaults.FindAll(fault => EntriesOf(fault.Backend).Any());
        _failed = [.. _faults.Select(fault => (fault.Node, fault.Backend))];
    }

    /// <summary>False if there is nothing to compare.</summary>
    public static bool Applies(NodeConfiguration settings) => !settings.Vips.IsEmpty && ServiceMap.Of(settings).Entries.Any(IsCompared);

    /// <summary>Returns the backends that a node cannot serve although another node can.</summary>
    public IEnumerable<(string Node, string Backend)> FindLosses() =>
        _failed.Where(loss => _nodes.Exists(other => Serves(other, loss.Backend)));

    /// <summary>Whether a node fails any entry of a VIP.</summary>
    public bool FailsAnyEntry(string node, VipSettings vip) => FailedBackends(node, vip).Any();

    /// <summary>Whether every entry that a node could serve on a VIP has failed there.</summary>
    public bool FailsAllEntries(string node, VipSettings vip) => _map.Entries
        .Where(entry => IsCompared(entry) && entry.Frontends.SelectMany(_map.VipsOf).Any(each => each.Name == vip.Name))
        .SelectMany(entry => entry.Backends)
        .All(backend => _failed.Contains((node, backend)));

    /// <summary>
    /// Returns the entries that a VIP would gain by moving from one node to another. Returns none if it would lose any entry or path,
    /// because the number of entries says nothing about their importance.
    /// </summary>
    /// <param name="counts">Given a backend that has failed on the first node, whether that failure is certain.</param>
    public List<string> FindGain(VipSettings vip, string from, string to, Func<string, bool> counts)
    {
        var gained = FailedBackends(from, vip).Where(backend => counts(backend) && Serves(to, backend)).SelectMany(EntriesOf).Distinct();
        var lost = _allFaults.Where(fault => fault.Node == to && fault.Vips.Contains(vip.Name)).Select(fault => fault.Backend)
            .Except(_allFaults.Where(fault => fault.Node == from).Select(fault => fault.Backend));
        return lost.Any() ? [] : [.. gained];
    }

    private static bool IsCompared(Entry entry) => entry.Kind != EntryKind.Frontend;

    private IEnumerable<string> FailedBackends(string node, VipSettings vip) =>
        _faults.Where(fault => fault.Node == node && fault.Vips.Contains(vip.Name)).Select(fault => fault.Backend);

    // A login service counts through the faults of the backends that it guards.
    private IEnumerable<string> EntriesOf(string backend) =>
        _map.EntriesOf(backend).Where(entry => IsCompared(entry) && entry.Backends.Contains(backend)).Select(entry => entry.Name);

    // A node that has not checked the backend yet, or does not have it, reports no fault either.
    private bool Serves(string node, string backend) =>
        !_failed.Contains((node, backend)) && _map.LoginsOf(backend).Append(backend).All(each => IsUsable(node, each));

    private bool IsUsable(string node, string backend) => _map.FindBackend(backend) is { NeedsServers: true }
        ? _snapshot.Health.HasUsableServer(node, backend)
        : _snapshot.Health.HasReport(node, backend);
}
