using System.Net;
using HaActors.Net.Connections;
using HaActors.Net.Status;
using HaActors.Net.Wire;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Connections;

/// <summary>Three nodes with modelled kernels, in virtual time. h1 owns the VIP at first.</summary>
public sealed class ConnectionReplicationTests
{
    private const int MaxConnections = 600;

    private static readonly TcpEndpoint Vip = At("10.0.0.100", 80);
    private static readonly ClientConnection Proxied = FromPort(1);
    private static readonly ClientConnection Forwarded = FromPort(2) with { Server = At("10.0.0.21", 8080), SourcePort = 5000 };

    private readonly ManualClock _clock = new();
    private readonly List<Node> _running = [];
    private readonly Node _h1;
    private readonly Node _h2;
    private readonly Node _h3;

    public ConnectionReplicationTests()
    {
        _h1 = Start("h1");
        _h2 = Start("h2");
        _h3 = Start("h3");
        MoveTo(_h1);
    }

    [Theory]
    [InlineData("h1")]
    [InlineData(null)]
    public void Next_owner_tickles_the_open_connections_of_a_node_that_left(string? name)
    {
        _h1.Sockets.AddRange(Proxied, FromPort(7), Proxied with { Vip = At("10.0.0.11", 22) });
        Run(1);
        _h1.Sockets.Remove(FromPort(7));
        Run(1);
        Assert.Empty(_h2.Tickled);

        LoseFirstNode(name);
        Run(60);

        Assert.Equal(Enumerable.Repeat(Proxied, 4), _h2.Tickled);
        Assert.Empty(_h3.Tickled);
    }

    [Fact]
    public void Restart_within_the_grace_time_causes_tickles_too()
    {
        _h1.Sockets.Add(Proxied);
        Run(1);
        _running.Remove(_h1);
        MoveTo(_h2);
        Start("h1");
        Run(1);

        Assert.Contains(Proxied, _h2.Tickled);
    }

    [Theory]
    [InlineData(100_000, 10)]
    [InlineData(1_000_000, 6)]
    public void Closed_sockets_slow_the_socket_polls_but_not_the_replicas(int closed, int pollsIn30Seconds)
    {
        _h1.ClosedSockets = closed;
        Run(1);
        _h1.Conntrack.Add(Forwarded);
        Run(1);
        Assert.Equal([Forwarded], _h2.Conntrack);

        Run(28);
        Assert.Equal(pollsIn30Seconds, _h1.SocketPolls);
    }

    [Fact]
    public void Late_bucket_does_not_restore_a_closed_connection()
    {
        _h1.Sockets.Add(Proxied);
        Run(1);
        var late = _h1.Replication.OwnBuckets.ToList();
        _h1.Sockets.Clear();
        Run(1);
        late.ForEach(_h2.Replication.Merge);
        LoseFirstNode();
        Run(1);

        Assert.Empty(_h2.Tickled);
    }

    [Fact]
    public void Full_table_keeps_the_older_connections_and_tickles_are_paced()
    {
        _h1.Sockets.Add(Proxied);
        Run(1);
        var reported = 0;
        _h1.Replication.LimitReached += max => reported = max;
        _h1.Sockets.InsertRange(0, Enumerable.Range(1000, 2 * MaxConnections).Select(FromPort));
        Run(1);
        Assert.Equal(MaxConnections, reported);

        LoseFirstNode();
        _h2.Replication.Run();
        Assert.Equal(ConnectionReplication.MaxTicklesPerRun, _h2.Tickled.Count);
        Run(2);
        Assert.Equal(MaxConnections, _h2.Tickled.Distinct().Count());
        Assert.Contains(Proxied, _h2.Tickled);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Replicas_follow_a_move_and_end_with_the_connection(int secondsBeforeMove)
    {
        _h1.Conntrack.Add(Forwarded);
        Run(secondsBeforeMove);
        MoveTo(_h2);
        Run(10);
        Assert.All(_running, node => Assert.Equal([Forwarded], node.Conntrack));
        Assert.Contains(Forwarded, _h2.Tickled);

        _h2.Conntrack.Clear();
        Run(5);
        Assert.All(_running, node => Assert.Empty(node.Conntrack));
    }

    [Fact]
    public void List_of_a_dead_node_does_not_reopen_a_connection_and_expires()
    {
        _h1.Conntrack.Add(Forwarded);
        Run(1);
        LoseFirstNode();
        Run(1);
        _h2.Conntrack.Clear();
        Run(1);
        Assert.Empty(_h2.Conntrack);

        _clock.Elapsed += PeerConnections.Retention;
        Run(5);
        Assert.Empty(_h3.Conntrack);
    }

    [Fact]
    public void Flushed_replica_is_restored_except_on_the_machine_of_the_server()
    {
        _h3.Owned.Add(Forwarded.Server.Address);
        _h1.Conntrack.Add(Forwarded);
        Run(1);
        _h2.Conntrack.Clear();
        Run(1);

        Assert.Equal([Forwarded], _h2.Conntrack);
        Assert.Empty(_h3.Conntrack);
    }

    [Fact]
    public void Bucket_decodes_both_families_and_drops_a_truncated_connection()
    {
        ClientConnection[] all = [Proxied, Forwarded, new(At("fd00::1", 1), At("fd00::2", 2), At("fd00::3", 3), 65535)];
        var bucket = new ConnectionBucket("h1", 1, 0, 1, ConnectionBucket.Encode(all));

        Assert.Equal(all, bucket.Decode());
        for (var cut = 1; cut <= ClientConnection.MaxSize; cut++)
            Assert.Equal(all[..2], (bucket with { Data = bucket.Data[..^cut] }).Decode());
    }

    private static TcpEndpoint At(string address, int port) => new(WireAddress.From(IPAddress.Parse(address)), port);

    private static ClientConnection FromPort(int port) => new(At("10.0.0.50", port), Vip);

    private Node Start(string name)
    {
        var node = new Node(name, _clock);
        node.Replication.SetMembers(["h2", "h3"]);
        node.Replication.Changed += buckets =>
        {
            foreach (var peer in _running.Except([node]))
                buckets.ToList().ForEach(peer.Replication.Merge);
        };
        _running.Add(node);
        return node;
    }

    private void MoveTo(Node owner)
    {
        _running.ForEach(node => node.Owned.Remove(Vip.Address));
        owner.Owned.Add(Vip.Address);
    }

    private void LoseFirstNode(string? name = "h1")
    {
        _running.Remove(_h1);
        MoveTo(_h2);
        _running.ForEach(node => node.Replication.OnNodeLeft(name));
    }

    private void Run(int seconds)
    {
        for (var step = 0; step < 4 * seconds; step++)
        {
            _clock.Elapsed += TimeSpan.FromMilliseconds(250);
            _running.ForEach(node => node.Replication.Run());
        }
    }

    private sealed class Node : IConnectionKernel
    {
        public Node(string name, TimeProvider time)
        {
            var problems = new NodeProblems(time);
            Replication = new(new ReplicationScope(name, MaxConnections, [Vip.Address], [Vip], true), this, problems, time);
        }

        public ConnectionReplication Replication { get; }

        public HashSet<WireAddress> Owned { get; } = [];

        public List<ClientConnection> Sockets { get; } = [];

        public List<ClientConnection> Conntrack { get; } = [];

        public List<ClientConnection> Tickled { get; } = [];

        public int ClosedSockets { get; set; }

        public int SocketPolls { get; private set; }

        public IReadOnlySet<WireAddress> ReadOwnedAddresses() => Owned;

        public IReadOnlyList<ClientConnection> ListSockets()
        {
            SocketPolls++;
            return [.. Sockets];
        }

        public int CountClosedSockets() => ClosedSockets;

        public IReadOnlyList<ClientConnection> ListTranslated() => [.. Conntrack];

        public void Insert(IReadOnlyList<ClientConnection> connections) => Conntrack.AddRange(connections);

        public void Delete(IReadOnlyList<ClientConnection> connections) => Conntrack.RemoveAll(connections.Contains);

        public void Tickle(IEnumerable<ClientConnection> connections) => Tickled.AddRange(connections);
    }
}
