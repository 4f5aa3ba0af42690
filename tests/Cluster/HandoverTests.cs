using HaActors.Actors.Messages;
using HaActors.Tests.Fakes;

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

        var moved = await cluster[from].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip("v1", to));
        Assert.True(moved.Accepted, moved.Text);

        await TestCluster.UntilAsync(() => cluster.Lan.Owners["v1"] == to, $"{to} owns v1");
        await cluster.WaitForHandoversAsync();
        Assert.Equal(["keep v1", "forget v1"], cluster[from].HandoverCalls("v1").TakeLast(2));
        Assert.Equal(["redirect v1 to 10.77.0.11", "direct v1"], cluster[to].HandoverCalls("v1").TakeLast(2));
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

        await TestCluster.UntilAsync(() => cluster.Lan.Owners["v1"] == to, $"{to} owns v1");
        Assert.DoesNotContain(cluster[to].HandoverCalls("v1"), call => call.StartsWith("redirect", StringComparison.Ordinal));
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
        await TestCluster.UntilAsync(() => cluster.Lan.Owners[own] == "h1", "h1 owns it");
        Assert.Contains($"redirect {own} to 10.77.0.11", cluster["h1"].Handover.Calls);
        Assert.DoesNotContain($"direct {own}", cluster["h1"].Handover.Calls);
        Assert.False(stop.IsCompleted);
        stopping.Handover.Connections = 0;

        await stop;
        await TestCluster.UntilAsync(() => cluster["h1"].Handover.Calls.Contains($"direct {own}"), "h1 keeps its packets");
        Assert.Contains($"forget {own}", stopping.Handover.Calls);
    }

    [Fact]
    public async Task Two_nodes_stopping_concurrently_hand_over_to_the_third()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.WaitForHandoversAsync();
        await cluster.AgreedVipsAsync();
        var theirs = cluster.Lan.Owners.Where(owner => owner.Value != "h3").Select(owner => owner.Key).ToList();
        var before = cluster["h3"].Handover.Calls.Count;

        await Task.WhenAll(new[] { "h1", "h2" }.Select(
            node =>
                cluster[node].AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TestCluster.WaitTimeout))));

        Assert.All(cluster.Lan.Owners.Values, owner => Assert.Equal("h3", owner));
        var calls = cluster["h3"].Handover.Calls.Skip(before).ToList();
        Assert.All(theirs, vip => Assert.Contains($"redirect {vip} to 10.77.0.11", calls));
    }

    [Fact]
    public async Task Vip_acquired_while_stopping_is_also_handed_over()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.WaitForHandoversAsync();
        var rows = (await cluster.AgreedVipsAsync()).Rows;
        var own = rows.First(row => row.Ranking.StartsWith("h2 h1", StringComparison.Ordinal)).Name;
        var other = rows.First(row => row.Ranking.StartsWith("h2 h3", StringComparison.Ordinal)).Name;
        var late = rows.First(row => row.Ranking.StartsWith("h3 h2", StringComparison.Ordinal)).Name;
        var newOwner = cluster["h1"].Handover;
        newOwner.BlockedCallPrefix = "redirect";

        var stop = cluster["h2"].AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TestCluster.WaitTimeout));
        await TestCluster.UntilAsync(
            () =>
                newOwner.Calls.Contains($"redirect {own} to 10.77.0.11")
                && cluster["h3"].Handover.Calls.Contains($"redirect {other} to 10.77.0.11"),
            "both prepare to take what h2 has");
        await cluster.CrashAsync("h3");
        await TestCluster.UntilAsync(
            async () => (await cluster["h2"].AskAsync<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows.Any(row =>
                row is { State: "master" } && row.Name == late),
            "h2 has one more");
        newOwner.Release();

        await stop;
        Assert.Equal("h1", cluster.Lan.Owners[late]);
        Assert.Contains($"redirect {late} to 10.77.0.11", newOwner.Calls);
    }

    [Fact]
    public async Task Node_stopped_during_a_reload_still_hands_over_its_vips()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var own = cluster.Lan.Owners.Single(owner => owner.Value == "h2").Key;
        var before = cluster["h1"].Handover.Calls.Count;

        var reload = cluster["h2"].AskAsync<GuardianMessages.Reconfigured>(
            new GuardianMessages.Reconfigure(Samples.Settings("h2", cluster.Vips) with { Revision = 2 }));
        await cluster["h2"].AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TestCluster.WaitTimeout));

        await reload;
        Assert.Contains($"redirect {own} to 10.77.0.11", cluster["h1"].Handover.Calls.Skip(before));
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
        await TestCluster.UntilAsync(() => cluster["h1"].Handover.Calls.Contains($"direct {own}"), "h1 keeps its packets");
    }
}
