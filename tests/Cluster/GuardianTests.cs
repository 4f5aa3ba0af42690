using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class GuardianTests
{
    [Fact]
    public async Task Fault_in_a_statistics_actor_restarts_no_other_actor_and_loses_no_table()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var grown =
            Samples.Backend with { Servers = Samples.Backend.Servers.Add(Samples.Backend.Servers[0] with { Name = "s3", Port = 8083 }) };
        await ReloadAsync(node, Samples.Settings("h1", cluster.Vips) with { Revision = 2, Backends = [grown] });
        await TablesAreCompleteAsync();
        var vips = await ChildAsync(node, "vips");

        foreach (var name in new[] { "admin", "counters", "events", "certificates" })
            (await ChildAsync(node, name)).Tell(Kill.Instance);

        await TablesAreCompleteAsync();
        Assert.NotEmpty((await node.AskAsync<AdminMessages.CounterTable>(AdminMessages.GetCounters.Instance)).Rows);
        Assert.Equal(vips, await ChildAsync(node, "vips"));

        Task TablesAreCompleteAsync() => Poll.UntilAsync(
            async () =>
                (await node.AskAsync<AdminMessages.ServerTable>(
                    AdminMessages.GetServers.Instance)).Rows.Count(row => row.State == "up") == 3
                && (await node.AskAsync<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows.All(row => row.State == "master"),
            "the tables show all servers and VIPs");
    }

    [Theory]
    [InlineData("counters", false)]
    [InlineData("health", true)]
    public async Task Stopped_child_actor_is_restarted_and_its_siblings_restart_only_if_it_is_critical(string name, bool isCritical)
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var (child, vips) = (await ChildAsync(node, name), await ChildAsync(node, "vips"));

        node.System.Stop(child);

        await Poll.UntilAsync(async () => !child.Equals(await ChildAsync(node, name)), $"{name} has a successor");
        Assert.Equal(isCritical, !vips.Equals(await ChildAsync(node, "vips")));
    }

    [Fact]
    public async Task Reload_is_refused_while_an_earlier_reload_hangs()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        using var blocked = new SemaphoreSlim(0);
        using var released = new ManualResetEventSlim();
        node.DataPlane.OnRead = () =>
        {
            node.DataPlane.OnRead = null;
            blocked.Release();
            released.Wait(TestCluster.WaitTimeout * 2);
        };
        Assert.True(await blocked.WaitAsync(TestCluster.WaitTimeout));

        var first = ReloadAsync(node, WithFrontend(2, "second"));
        var second = await ReloadAsync(node, WithFrontend(3, "third"));
        released.Set();

        Assert.Equal(GuardianMessages.Reconfigured.Refused("another reload is in progress"), second);
        Assert.Equal(new GuardianMessages.Reconfigured(null), await first);
        Assert.Equal(["second"], node.DataPlane.Frontends.Keys);

        NodeConfiguration WithFrontend(int revision, string name) =>
            Samples.Settings("h1", cluster.Vips) with { Revision = revision, Frontends = [Samples.Frontend with { Name = name }] };
    }

    private static async Task<IActorRef> ChildAsync(TestNode node, string name)
    {
        IActorRef? child = null;
        var selection = node.System.ActorSelection($"/user/ha/{name}");
        await Poll.UntilAsync(
            async () => (child = (await selection.Ask<ActorIdentity>(new Identify(name), TestCluster.WaitTimeout)).Subject) is not null,
            $"{name} is running");
        return child!;
    }

    private static Task<GuardianMessages.Reconfigured> ReloadAsync(TestNode node, NodeConfiguration next) =>
        node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(next));
}
