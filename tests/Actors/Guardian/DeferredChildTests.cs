using Akka.Actor;
using Akka.TestKit;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Guardian;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Guardian;

public sealed class DeferredChildTests : VirtualTimeTest
{
    private static readonly ServiceSettings Settings = Samples.Settings("h1", []);

    [Theory]
    [InlineData("listeners")]
    [InlineData("peer")]
    [InlineData("request")]
    public void Child_starts_when_it_is_needed_and_receives_the_earlier_messages_in_order(string trigger)
    {
        var guardian = StartGuardian(Services);
        guardian.Tell("first");
        guardian.Tell(Snapshots.Of(1).View);
        guardian.Tell("second");
        Assert.DoesNotContain("late", ChildrenOf(guardian));

        guardian.Tell(trigger switch
        {
            "listeners" => new TrafficMessages.ListenersReady([]) { Revision = Settings.Revision },
            "peer" => Snapshots.Of(2).View,
            _ => (object)new AdminMessages.GetOverview(),
        });
        guardian.Tell("third");

        Assert.Equal(["first", "second", "third"], [Expect<string>(), Expect<string>(), Expect<string>()]);
    }

    [Fact]
    public void Child_starts_at_once_after_an_upgrade_because_traffic_already_flows()
    {
        var guardian = StartGuardian(Services with { IsUpgraded = true });

        Assert.Contains("late", ChildrenOf(guardian));
    }

    private static IEnumerable<string> ChildrenOf(IActorRef guardian) =>
        ((ActorRefWithCell)((TestActorRef<ActorBase>)guardian).Ref).Children.Select(child => child.Path.Name);

    private IActorRef StartGuardian(NodeServices services)
    {
        var target = TestActor;
        var late = new ChildSpec("late", _ => Props.Create(() => new Forwarder(target)))
            .AsDeferred()
            .Handles<AdminMessages.GetOverview>()
            .Receives<Membership>()
            .Receives<string>();
        return Start(Props.CreateBy(new GuardianProducer(services, late)));
    }

    private sealed class Forwarder(IActorRef target) : UntypedActor
    {
        protected override void OnReceive(object message) => target.Forward(message);
    }

    private sealed class GuardianProducer(NodeServices services, ChildSpec child) : IIndirectActorProducer
    {
        public Type ActorType => typeof(NodeGuardian);

        public ActorBase Produce() => new NodeGuardian(new ActiveSettings(Settings), services, [child]);

        public void Release(ActorBase actor)
        {
        }
    }
}
