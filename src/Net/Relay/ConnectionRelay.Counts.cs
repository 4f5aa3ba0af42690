using System.Collections.Immutable;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Relay;

/// <summary>A node's connections to one VIP. Sent between nodes.</summary>
/// <param name="Overdue">Those of other programs, once the VIP has been on another node for its drain timeout.</param>
public sealed record VipConnections(string Vip, int Count, int Overdue = 0);

/// <summary>The relay's counts of connections, which end drains and which the node reports.</summary>
public sealed partial class ConnectionRelay
{
    private readonly SortedDictionary<string, int> _ownedCounts = new(StringComparer.Ordinal);

    // Includes the ports of removed frontends, whose connections may continue.
    private ImmutableHashSet<int> _frontendPorts = [];

    /// <summary>
    /// The last counts for the draining VIPs, and for the owned ones in <see cref="RelayCluster.Compared"/>. Only an added or removed VIP
    /// raises <see cref="Changed"/>.
    /// </summary>
    public ImmutableArray<VipConnections> Connections { get; private set; } = [];

    /// <summary>How many connections this process has reset at the end of a drain.</summary>
    public long ResetConnections => _drains.Resets;

    private IEnumerable<VipSettings> ComparedVips => _vips.Where(vip => _cluster.Compared.Contains(vip.Name) && _owned.Contains(vip.Name));

    /// <summary>A connection to any other port belongs to another program.</summary>
    public void AddFrontendPorts(IEnumerable<int> ports)
    {
        lock (_gate)
            _frontendPorts = _frontendPorts.Union(ports);
    }

    private void CountConnections()
    {
        foreach (var vip in _drains.Vips)
            Continue(network.CountConnectionsAsync(vip), count => OnDrainCounted(vip.Name, count));
        foreach (var vip in _drains.TakeOverdue(Now))
            Continue(network.CountOtherConnectionsAsync(vip, _frontendPorts), count => _drains.SetOverdue(vip.Name, count));
        foreach (var vip in ComparedVips.ToList())
            Continue(network.CountConnectionsAsync(vip), count => _ownedCounts[vip.Name] = count);
    }

    private void OnDrainCounted(string vip, int connections)
    {
        // A foreign router relays nothing, so local clients would wait in vain for the drain to end.
        if (_cluster.Foreign.Contains(vip))
            _drains.Cancel(vip);
        else if (!_drains.OnCounted(vip, connections, _cluster.Switching.Contains(vip)))
            return;
        else if (FindVip(vip) is { } drained)
            _afterNextPlan.Add(() => DrainLeftovers(drained));
        Apply();
    }

    private void PublishCounts()
    {
        foreach (var vip in _ownedCounts.Keys.Except(ComparedVips.Select(each => each.Name)).ToList())
            _ownedCounts.Remove(vip);

        var before = Connections;
        Connections = [.. _drains.Counts, .. _ownedCounts.Select(each => new VipConnections(each.Key, each.Value))];
        if (!Connections.Select(each => each.Vip).SequenceEqual(before.Select(each => each.Vip)))
            Changed?.Invoke();
    }
}
