using Akka.Actor;
using HaActors.Actors;
using HaActors.Actors.Cluster;
using HaActors.Host.Commands;
using HaActors.Host.Upgrade;
using HaActors.Net.Health.Schedule;
using HaActors.Tests.Fakes;
using static HaActors.Actors.Messages.GuardianMessages;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class NodePauseTests
{
    [Fact]
    public async Task Database_vip_stays_although_a_new_plan_unsettles_the_node_as_its_pause_begins()
    {
        using var checks = new CheckScheduler();
        using var system = ActorSystem.Create("pause-test");
        var services = new NodeServices(
            new FakeLan().Join("h1"), new FakeDataPlane(), new FakeHandover(), new FakeProbes(), checks, new FakeHostNames(),
            new RetainedClusterState(), TimeProvider.System);
        var settled = new PauseOutlook { IsSettled = true, Stays = ["db"] };
        var outlooks = new Queue<PauseOutlook>([settled, new PauseOutlook { PendingDeparture = "a plan is on its way" }, settled]);
        var guardian = GuardianLink.CreateFixed(system.ActorOf(Props.Create(() => new Guardian(outlooks))));

        Assert.Null(await new NodePause(services, guardian, isStopping: () => false).BeginAsync());

        Assert.Equal(["db"], services.Moves.Stays);
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(Queue<PauseOutlook> outlooks) => Receive<GetPauseOutlook>(_ => Sender.Tell(outlooks.Dequeue()));
    }
}
