using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Standby nodes return to an owner that has kept serving. A drain has made s2 the writer.</summary>
public sealed class GaleraReturnTests : GaleraTest
{
    private readonly Node _owner;
    private readonly Node _standby;
    private readonly Node _third;

    public GaleraReturnTests()
    {
        Node[] all = [_standby = StartNode("h1"), _owner = StartNode("h2"), _third = StartNode("h3")];
        Connect(all);
        Array.ForEach(all, node => SetState(node, "s1", "drain"));
        Connect(all);
        Array.ForEach(all, node => SetState(node, "s1", "ready"));
        Array.ForEach(all, node => Connect(node));
        Advance(Second);
        _owner.Plane.KillRequests.Clear();
    }

    [Theory]
    [InlineData(1, "falling falling falling", "silent silent silent", "synced silent silent")]
    [InlineData(2, "falling falling falling", "silent silent silent", "synced silent silent")]
    [InlineData(2, "synced silent synced")]
    public void Standby_gives_up_the_writer_that_it_chose_alone(int count, params string[] steps)
    {
        var standbys = new[] { _standby, _third }[..count];
        Array.ForEach(standbys, node => Probe(node, steps));
        Advance(10 * Second);
        Array.ForEach(standbys, node => Probe(node, Synced));
        Connect(standbys);
        Assert.Equal("s1", _standby.Writer);

        AssertOwnerKeeps("s2", standbys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Standby_follows_a_failover_that_it_has_missed(bool isUpgraded)
    {
        Probe(_owner, "synced silent synced", "synced dead synced", Synced);
        if (isUpgraded)
            Upgrade(_standby);

        AssertOwnerKeeps("s1", _standby, _third);
    }

    [Fact]
    public void Later_reaction_to_the_same_failure_does_not_win()
    {
        Probe(_owner, "desynced dead synced", "synced dead synced");
        Advance(Second);
        Probe(_standby, "synced dead synced");

        AssertOwnerKeeps("s3", _standby);
    }

    [Fact]
    public void Upgraded_owner_keeps_its_choice_beside_a_restarted_standby()
    {
        Upgrade(_owner);

        AssertOwnerKeeps("s2", StartNode("h1"));
    }

    [Theory]
    [InlineData("synced full synced")]
    [InlineData("synced desynced synced")]
    [InlineData("synced falling synced")]
    public void Restarted_standby_adopts_a_writer_that_fails_its_check(string found)
    {
        var restarted = StartNode("h1");
        Probe(_owner, found);
        Probe(restarted, found);

        AssertOwnerKeeps("s2", restarted);
    }

    [Fact]
    public void Connected_nodes_leave_a_dead_writer_together()
    {
        Connect(_owner, _standby);
        Probe(_owner, "synced dead synced");
        Probe(_standby, "synced dead synced");

        AssertOwnerKeeps("s1", _standby);
        Assert.True(_owner.HasClosed("s2"));
        AssertOwnerKeeps("s1", _standby, _third);
    }

    [Fact]
    public void Owner_does_not_wait_for_the_last_probes_of_its_peer()
    {
        Probe(_standby, "synced falling synced");
        Connect(_owner, _standby);
        Probe(_owner, "synced silent synced");

        Assert.Equal("s1", _owner.Writer);
    }

    [Fact]
    public void Standby_that_cannot_reach_the_writer_does_not_move_it_after_one_failed_probe_of_the_owner()
    {
        Probe(_standby, "synced silent synced");
        Probe(_owner, "synced falling synced");
        Connect(_owner, _standby);

        Assert.Equal("s2", _owner.Writer);
    }

    [Fact]
    public void Joint_failover_outranks_a_node_that_has_missed_it()
    {
        Connect(_owner, _standby);
        Probe(_owner, "synced dead synced");
        Probe(_standby, "synced dead synced");
        Connect(_owner, _standby);
        Probe(_owner, Synced);

        AssertOwnerKeeps("s1", _third);
    }

    private void AssertOwnerKeeps(string writer, params Node[] others)
    {
        Node[] all = [_owner, .. others];
        Connect(all);
        Advance(2 * RoleSettings.WriterGrace);

        Assert.All(all, node => Assert.Equal(writer, node.Writer));
        Assert.False(_owner.HasClosed(writer));
    }
}
