using HaActors.Actors.Messages;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Tests planned moves between real actors: the calls made on each node, their order, and the cleanup.</summary>
public sealed class HandoverTests
{
    [Fact]
    public async Task Vip_move_sets_up_and_removes_connection_handover_on_both_nodes()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var from = cluster.Lan.Owners["v1"];
        var to = from == "h1" ? "h2" : "h1";
        cluster[from].Handover.Connections = 1;

        var moved = await cluster[from].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip("v1", to));
        Assert.True(moved.Accepted, moved.Text);

        await Poll.UntilAsync(() => cluster.Lan.Owners["v1"] == to, $"{to} owns v1");
        await Poll.UntilAsync(() => cluster[from].Handover.Plan.Moved.Contains("v1"), $"{from} drains v1");
        cluster[from].Handover.Connections = 0;
        await cluster.WaitForHandoversAsync();
        Assert.Empty(cluster[from].HandoverCalls("v1"));
    }

    [Fact]
    public async Task Vip_moves_even_if_connection_handover_is_unsupported()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var from = cluster.Lan.Owners["v1"];
        var to = from == "h1" ? "h2" : "h1";
        cluster[from].Handover.IsSupported = false;

        await cluster[from].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip("v1", to));

        await Poll.UntilAsync(() => cluster.Lan.Owners["v1"] == to, $"{to} owns v1");
    }

    [Fact]
    public async Task Stopping_node_hands_over_its_vips_and_waits_for_their_connections_to_close()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var stopping = cluster["h2"];
        var own = cluster.Lan.Owners.Single(owner => owner.Value == "h2").Key;
        stopping.Handover.Connections = 1;

        var stop = stopping.AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TestCluster.WaitTimeout));
        await Poll.UntilAsync(() => cluster.Lan.Owners[own] == "h1", "h1 owns it");
        Assert.True(cluster["h1"].Handover.Lists(stopping.Handover) && stopping.Handover.Holds(own));
        Assert.False(stop.IsCompleted);
        stopping.Handover.Connections = 0;

        await stop;
        Assert.False(stopping.Handover.Holds(own));
        Assert.Empty(stopping.Handover.Calls);
    }

    [Fact]
    public async Task Two_nodes_stopping_concurrently_hand_over_to_the_third()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.WaitForHandoversAsync();
        await cluster.AgreedVipsAsync();

        await Task.WhenAll(new[] { "h1", "h2" }.Select(
            node =>
                cluster[node].AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TestCluster.WaitTimeout))));

        Assert.All(cluster.Lan.Owners.Values, owner => Assert.Equal("h3", owner));
    }

    [Fact]
    public async Task Node_stopped_during_a_reload_still_hands_over_its_vips()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var own = cluster.Lan.Owners.Single(owner => owner.Value == "h2").Key;
        var counts = cluster["h2"].Handover.CountCalls;

        var reload = cluster["h2"].AskAsync<GuardianMessages.Reconfigured>(
            new GuardianMessages.Reconfigure(Samples.Settings("h2", cluster.Vips) with { Revision = 2 }));
        await cluster["h2"].AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TestCluster.WaitTimeout));

        await reload;
        Assert.Equal("h1", cluster.Lan.Owners[own]);
        Assert.True(cluster["h2"].Handover.CountCalls > counts);
    }

    [Fact]
    public async Task Stopping_node_aborts_connections_still_open_at_the_timeout()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var own = cluster.Lan.Owners.Single(owner => owner.Value == "h2").Key;
        cluster["h2"].Handover.Connections = 1;

        await cluster["h2"].AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TimeSpan.FromSeconds(1)));

        Assert.Contains($"abort {own}", cluster["h2"].Handover.Calls);
    }
}
