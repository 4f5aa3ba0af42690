using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Nodes h1, h2, … with real remoting on loopback, on one fake LAN. Disposing stops what still runs.</summary>
public sealed class TestCluster : IAsyncDisposable
{
    /// <summary>
    /// The timeout for operations that should take a second or two. It is generous because test machines are slow and shared.
    /// </summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly Dictionary<string, TestNode> _nodes = [];

    public FakeLan Lan { get; } = new();

    public ImmutableArray<VipSettings> Vips { get; init; } = Samples.Vips(6);

    public BackendSettings Backend { get; init; } = Samples.Backend;

    public PlacementSettings Placement { get; init; } = new() { HoldDown = TimeSpan.FromMilliseconds(200) };

    /// <summary>Whether <see cref="PartitionAsync"/> may be called.</summary>
    public bool CanPartition { get; init; }

    /// <summary>Whether the first nodes wait for each other's confirmation of a command however busy the machine is.</summary>
    public bool AwaitsAllNodes { get; init; }

    /// <summary>Whether a node treats its cluster connections as authenticated.</summary>
    public Func<string, bool> IsAuthenticated { get; init; } = _ => false;

    public TestNode this[string name] => _nodes[name];

    public IEnumerable<TestNode> RunningNodes => _nodes.Values;

    /// <summary>Starts a cluster of h1 to hN and waits until its plan is applied on the LAN.</summary>
    public async Task StartAsync(int nodes)
    {
        var names = Enumerable.Range(1, nodes).Select(i => $"h{i}").ToArray();
        foreach (var name in names)
        {
            _nodes[name] = TestNode.Start(
                name, TestPorts.Next(), Lan, Vips, Placement, Backend, CanPartition, IsAuthenticated(name), awaitsAllNodes: AwaitsAllNodes);
        }

        var seed = _nodes["h1"].Address;
        foreach (var node in _nodes.Values)
            node.Join(seed);

        await AllUpAsync();
        await Poll.UntilAsync(() => Loads().Count == nodes && Imbalance() <= 1, "the addresses are spread");
    }

    /// <summary>Terminates a node without notifying its peers.</summary>
    public async Task<TestNode> CrashAsync(string name)
    {
        _nodes.Remove(name, out var node);
        Lan.Crash(name);
        await node!.System.Terminate();
        return node;
    }

    /// <summary>Starts a crashed node again at its old address.</summary>
    public void Restart(TestNode crashed)
    {
        var seed = _nodes.Values.First().Address;
        _nodes[crashed.Name] = TestNode.Start(
            crashed.Name, crashed.Address.Port!.Value, Lan, Vips, Placement, Backend, CanPartition, IsAuthenticated(crashed.Name));
        _nodes[crashed.Name].Join(seed);
    }

    /// <summary>
    /// Partitions a node from all others, waits until both sides see each other as unreachable, runs <paramref name="action"/>, and
    /// heals the partition.
    /// </summary>
    public async Task PartitionAsync(string name, Func<Task> action)
    {
        var others = _nodes.Values.Where(node => node.Name != name).ToList();
        Task CutAsync(bool isCut) =>
            Task.WhenAll(others.SelectMany(other => new[] { other.CutAsync(_nodes[name], isCut), _nodes[name].CutAsync(other, isCut) }));

        await CutAsync(true);
        await Poll.UntilAsync(
            () => Unreachable(_nodes[name]) == others.Count && others.All(other => Unreachable(other) == 1),
            $"{name} and the others miss each other");
        await action();
        await CutAsync(false);
        await AllUpAsync();
    }

    private static int Unreachable(TestNode node) => Akka.Cluster.Cluster.Get(node.System).State.Unreachable.Count;

    /// <summary>Starts and joins one more node.</summary>
    /// <param name="backend">The backend settings of this node; null for the cluster's.</param>
    public void Start(string name, BackendSettings? backend = null, OperatorIntent? intent = null)
    {
        var seed = _nodes.Values.First().Address;
        _nodes[name] = TestNode.Start(
            name, TestPorts.Next(), Lan, Vips, Placement, backend ?? Backend, CanPartition, IsAuthenticated(name), intent);
        _nodes[name].Join(seed);
    }

    /// <summary>
    /// Waits until every running node sees exactly the running nodes as members, up and in their current incarnation. A joining node known
    /// only to the leader would be forgotten if the leader crashed.
    /// </summary>
    public Task AllUpAsync() => Poll.UntilAsync(
        () =>
        {
            var clusters = _nodes.Values.Select(node => Akka.Cluster.Cluster.Get(node.System)).ToList();
            var living = clusters.Select(cluster => cluster.SelfUniqueAddress).ToHashSet();
            return clusters.All(cluster => cluster.State is { Unreachable.Count: 0, Members: var members }
                && members.All(member => member.Status == Akka.Cluster.MemberStatus.Up)
                && living.SetEquals(members.Select(member => member.UniqueAddress)));
        },
        "the living nodes are the members");

    /// <summary>Waits until all nodes agree on the leader.</summary>
    public async Task<string> LeaderAsync()
    {
        var leader = "";
        await Poll.UntilAsync(
            () =>
            {
                var leaders = _nodes.Values.Select(node => Akka.Cluster.Cluster.Get(node.System).State.Leader).Distinct().ToList();
                leader = leaders is [{ } only] ? _nodes.Values.FirstOrDefault(node => node.Address.Equals(only))?.Name ?? "" : "";
                return leader.Length > 0;
            },
            "there is one leader");
        return leader;
    }

    /// <summary>How many VIPs each owner has on the LAN.</summary>
    public ImmutableSortedDictionary<string, int> Loads() =>
        Lan.Owners.Values.CountBy(owner => owner).ToImmutableSortedDictionary();

    public int Imbalance() => ImbalanceWithout("");

    public int ImbalanceWithout(string excluded)
    {
        // One reading: several could each see another moment of a move.
        var current = Loads();
        var loads = _nodes.Keys.Where(name => name != excluded).Select(name => current.GetValueOrDefault(name)).ToList();
        return loads.Max() - loads.Min();
    }

    /// <summary>Waits until all running nodes return the same VIP table.</summary>
    public async Task<AdminMessages.VipTable> AgreedVipsAsync()
    {
        var tables = new List<AdminMessages.VipTable>();
        await Poll.UntilAsync(
            async () =>
            {
                tables =
                [
                    .. await Task.WhenAll(
                        _nodes.Values.Select(node => node.AskAsync<AdminMessages.VipTable>(AdminMessages.GetVips.Instance))),
                ];
                var views = tables.Select(table =>
                    table.Rows.Select(row => (row.Name, row.Owner, row.Ranking, row.Since, row.Cause)).ToList())
                    .ToList();
                return views.All(view => view.SequenceEqual(views[0]))
                    && tables[0].Rows.All(row => Lan.Owners.GetValueOrDefault(row.Name) == row.Owner);
            },
            "all nodes show the same owners and rankings as the LAN has");
        return tables[0];
    }

    /// <summary>Waits until all nodes know the owners and each other, and hold only the VIPs that they own.</summary>
    public async Task WaitForHandoversAsync()
    {
        await AgreedVipsAsync();
        await Poll.UntilAsync(() => RunningNodes.All(node => HoldsOwnVips(node) && ListsPeers(node)), "every move is done with");

        bool HoldsOwnVips(TestNode node) => node.Handover.Plan.Held.All(vip => Lan.Owners.GetValueOrDefault(vip.Name) == node.Name);

        bool ListsPeers(TestNode node) => RunningNodes.All(peer => peer == node || node.Handover.Lists(peer.Handover));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Values.Select(node => node.System.Terminate()));
}
