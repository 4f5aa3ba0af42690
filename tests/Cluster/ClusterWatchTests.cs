using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using ClusterExtension = Akka.Cluster.Cluster;

namespace HaActors.Cluster.Tests;

/// <summary>
/// Tests a node's view of the membership while it joins and after it is removed. A member that is missing even briefly counts as dead,
/// which ends the connections that planned moves left on it.
/// </summary>
public sealed class ClusterWatchTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<Membership> _views = [];
    private readonly ConcurrentQueue<VipMessages.NodeDisconnected> _disconnected = [];

    // Sorted by address, the order in which cluster events arrive.
    private readonly TestNode[] _nodes;

    public ClusterWatchTests()
    {
        var lan = new FakeLan();
        _nodes =
        [
            .. Enumerable.Range(1, 3)
                .Select(i => TestNode.Start($"h{i}", 0, lan, Samples.Vips(1), new PlacementSettings(), Samples.Backend))
                .OrderBy(node => node.Address.Port),
        ];
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.System.Terminate()));

    [Fact]
    public async Task First_membership_view_of_a_joining_node_contains_all_members()
    {
        await FormAsync(_nodes[1..]);
        Watch(_nodes[0]);

        _nodes[0].Join(_nodes[1].Address);

        await Poll.UntilAsync(() => _views.Any(view => view.SelfIsUp), "it is a member");
        Assert.All(_views.Where(view => !view.Nodes.IsEmpty), view => Assert.Equal(["h1", "h2", "h3"], view.Nodes.Keys));
    }

    [Fact]
    public async Task Downed_node_does_not_report_the_other_members_as_removed()
    {
        await FormAsync(_nodes);
        var last = _nodes[2];
        Watch(last);
        await Poll.UntilAsync(() => !_views.IsEmpty, "it is watched");

        ClusterExtension.Get(last.System).Down(last.Address);

        // The actor system terminates when it leaves the cluster.
        await last.System.WhenTerminated.WaitAsync(TestCluster.WaitTimeout);
        Assert.All(_views, view => Assert.Equal(["h1", "h2", "h3"], view.Nodes.Keys));
    }

    [Fact]
    public async Task Closed_connection_to_a_member_is_reported()
    {
        await FormAsync(_nodes[..1]);
        var (system, address) = (_nodes[0].System, _nodes[0].Address);
        Watch(_nodes[0]);
        await Poll.UntilAsync(() => !_views.IsEmpty, "it is watched");

        system.EventStream.Publish(new DisassociatedEvent(address, address, true));

        await Poll.UntilAsync(() => !_disconnected.IsEmpty);
    }

    private static async Task FormAsync(TestNode[] nodes)
    {
        foreach (var node in nodes)
            node.Join(nodes[0].Address);

        await Poll.UntilAsync(
            () => nodes.All(node =>
                ClusterExtension.Get(node.System).State.Members.Count(member => member.Status == Akka.Cluster.MemberStatus.Up)
                == nodes.Length),
            "all are members");
    }

    private void Watch(TestNode node) => node.System.ActorOf(Props.Create(() => new Parent(_views, _disconnected)));

    /// <summary>Records the messages from the actor under test.</summary>
    private sealed class Parent : ReceiveActor
    {
        public Parent(ConcurrentQueue<Membership> views, ConcurrentQueue<VipMessages.NodeDisconnected> disconnected)
        {
            Context.ActorOf(ClusterWatchActor.Props(TestCluster.WaitTimeout, new(TimeProvider.System)));
            Receive<Membership>(views.Enqueue);
            Receive<VipMessages.NodeDisconnected>(disconnected.Enqueue);
            ReceiveAny(_ => { });
        }
    }
}
