using System.Text;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Tests.Replication;

/// <summary>Replicators with a grow-only set as their table, on a seeded network that loses, duplicates and reorders messages.</summary>
internal sealed class SimulatedCluster
{
    private const int MaxRounds = 2000;

    private readonly Random _random;
    private readonly int _maxBacklogBytes;
    private readonly List<(string From, string To, object Message)> _inFlight = [];
    private readonly HashSet<string> _isolated = [];

    public SimulatedCluster(int nodes, int seed = 1, int maxBacklogBytes = 1 << 20)
    {
        (_random, _maxBacklogBytes) = (new Random(seed), maxBacklogBytes);
        for (var i = 1; i <= nodes; i++)
            Nodes[$"h{i}"] = NewNode([], incarnation: 1);
        UpdateViews();
    }

    public SortedDictionary<string, Node> Nodes { get; } = [];

    /// <summary>The probability that a message is lost, and that it is delayed or duplicated.</summary>
    public double Loss { get; set; }

    /// <summary>A node that receives nothing although it counts as reachable.</summary>
    public string? Stalled { get; set; }

    /// <summary>Every page that was sent, including retransmissions.</summary>
    public List<(string To, ReplicationMessages.Page Page)> Sent { get; } = [];

    /// <summary>Adds entries on a node. Returns the peers whose backlog overflowed.</summary>
    public IReadOnlySet<string> Add(string node, params string[] entries)
    {
        Nodes[node].Table.UnionWith(entries);
        return Nodes[node].Replicator.Publish(entries.Select(Encoding.UTF8.GetBytes));
    }

    /// <summary>The process restarts with an empty table.</summary>
    public void RestartProcess(string node) => Replace(node, NewNode([], Nodes[node].Incarnation + 1));

    /// <summary>Only the actor restarts, which the cluster membership does not show.</summary>
    public void RestartActor(string node, bool keepsTable) =>
        Replace(node, NewNode(keepsTable ? Nodes[node].Table : [], Nodes[node].Incarnation));

    public void Remove(string node)
    {
        Nodes.Remove(node);
        UpdateViews();
    }

    /// <summary>Cuts these nodes off from the others. Without nodes, heals the partition.</summary>
    public void Partition(params string[] nodes)
    {
        _isolated.Clear();
        _isolated.UnionWith(nodes);
        UpdateViews();
    }

    /// <summary>One timer tick on every node, then one attempt to deliver each message.</summary>
    public void Step()
    {
        foreach (var (name, node) in Nodes)
        {
            foreach (var (to, page) in node.Replicator.Tick().Concat(node.Replicator.Flush()))
            {
                Sent.Add((to, page));
                _inFlight.Add((name, to, page));
            }
        }

        for (var hop = 0; hop < 2; hop++)
        {
            var messages = _inFlight.ToArray();
            _inFlight.Clear();
            _random.Shuffle(messages);
            foreach (var message in messages)
            {
                if (_random.NextDouble() < Loss)
                    _inFlight.Add(message);
                if (_random.NextDouble() >= Loss)
                    Deliver(message.From, message.To, message.Message);
            }
        }
    }

    /// <summary>Runs until nothing is left to send.</summary>
    public void Settle()
    {
        for (var round = 0; _inFlight.Count > 0 || Nodes.Values.Any(node => !node.Replicator.IsIdle); round++)
        {
            Assert.True(round < MaxRounds, "The cluster does not become idle.");
            Step();
        }
    }

    public void AssertAllHave(IEnumerable<string> entries) =>
        Assert.All(Nodes.Values, node => Assert.Equal(entries.Order(StringComparer.Ordinal), node.Table.Order(StringComparer.Ordinal)));

    private void Deliver(string from, string to, object message)
    {
        if (to == Stalled || !IsConnected(from, to) || !Nodes.TryGetValue(to, out var node))
            return;

        if (message is ReplicationMessages.Page page)
        {
            node.Table.UnionWith(Encoding.UTF8.GetString(page.Entries.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries));
            _inFlight.Add((to, from, node.Replicator.OnPage(from, page)));
        }
        else
        {
            node.Replicator.OnAck(from, (ReplicationMessages.Ack)message);
        }
    }

    private bool IsConnected(string one, string other) => _isolated.Contains(one) == _isolated.Contains(other);

    private void Replace(string name, Node node)
    {
        Nodes[name] = node;
        UpdateViews();
    }

    private void UpdateViews()
    {
        foreach (var (name, node) in Nodes)
        {
            node.Replicator.SetMembers(
            [
                .. from other in Nodes
                   where other.Key != name
                   select new Replicator.Member(other.Key, other.Value.Incarnation, IsConnected(name, other.Key)),
            ]);
        }
    }

    private Node NewNode(HashSet<string> table, long incarnation) => new(
        table,
        incarnation,
        new Replicator(_random.NextInt64(1, 1L << 62), () => [.. table.Select(Encoding.UTF8.GetBytes)], _maxBacklogBytes));

    public sealed record Node(HashSet<string> Table, long Incarnation, Replicator Replicator);
}
