using HaActors.Net.Relay;
using HaActors.Net.Steering;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Relay;

/// <summary>Each peer is one letter: Present, Silent, Left or Indirect.</summary>
public sealed class NodeListTests
{
    private readonly NodeList _list = new();
    private int _departures;
    private TimeSpan? _httpGrace;

    [Theory]
    [InlineData("PS", false, 3.25)]
    [InlineData("S", false, 4.75)]
    [InlineData("LS", false, 4.75)]
    [InlineData("PSSS", false, 30.25)]
    [InlineData("S", true, 30.25)]
    public void Silent_node_leaves_later_the_fewer_nodes_are_heard(string peers, bool isIsolated, double seconds)
    {
        Update(0, peers.Replace('S', 'P'), grace: 0);
        Update(0, peers, isIsolated);

        Assert.Equal(TimeSpan.FromSeconds(seconds), _list.NextDeadline);
        Assert.Equal(peers, Update(seconds - 0.01, peers, isIsolated));
        Assert.Equal(peers.Replace('S', 'L'), Update(seconds, peers, isIsolated));
        Assert.Null(_list.NextDeadline);
    }

    [Fact]
    public void Silent_node_leaves_immediately_without_a_grace_time() => Assert.Equal("L", Update(0, "S", grace: 0));

    [Fact]
    public void Node_that_has_left_is_reported_once_and_gets_a_new_grace_time_after_it_returns()
    {
        Update(-1, "PL");

        Assert.Equal(["PL", "PL", "PP", "PS", "PS"], [Update(0, "PL"), Update(1, "PS"), Update(2, "PP"), Update(3, "PS"), Update(6, "PS")]);
        Assert.Equal(1, _departures);
    }

    [Fact]
    public void Process_that_seems_to_have_ended_for_a_moment_stays_listed() =>
        Assert.Equal(["S", "P", "S", "L"], [Update(0, "L"), Update(0.1, "P"), Update(1, "L"), Update(1.25, "L")]);

    [Fact]
    public void First_node_to_return_after_a_partition_does_not_make_the_others_leave()
    {
        Update(0, "SS");

        Assert.Equal("PS", Update(20, "PS"));
        Assert.Equal("PL", Update(23.25, "PS"));
    }

    [Theory]
    [InlineData("S", false, true)]
    [InlineData("PS", false, true)]
    [InlineData("S", true, false)]
    [InlineData("SS", false, false)]
    [InlineData("PIS", false, false)]
    public void Http_grace_ends_first_unless_a_peer_probably_still_runs(string peers, bool isIsolated, bool ends)
    {
        _httpGrace = TimeSpan.FromSeconds(0.5);

        Update(0, peers, isIsolated);
        Assert.Equal((false, ends), (_list.IsHttpGraceOver, _list.NextDeadline == _httpGrace));

        Assert.Equal(peers, Update(0.5, peers, isIsolated));
        Assert.Equal(ends, _list.IsHttpGraceOver);
    }

    private string Update(double now, string peers, bool isIsolated = false, double grace = 3)
    {
        var observed = peers.Select((state, index) => new RelayPeer(new MacAddress((ulong)index), (RelayPeerState)"PSLI".IndexOf(state)));
        _departures += _list.Update(observed, isIsolated, TimeSpan.FromSeconds(now), TimeSpan.FromSeconds(grace), _httpGrace).Length;
        return string.Concat(_list.Peers.Select(peer => peer.State.ToString()[0]));
    }
}
