using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Replication;
using HaActors.Net.Health.Schedule;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests;

/// <summary>
/// Runs actors on the test's thread, with timers and a clock that only <see cref="Advance"/> moves. The actors have finished when
/// <c>Tell</c> or <see cref="Advance"/> returns, so a test can assert without waiting that nothing has happened.
/// </summary>
public abstract class VirtualTimeTest : TestKit
{
    /// <summary>The resolution of the virtual time.</summary>
    protected static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>The max virtual time that <see cref="Until"/> waits.</summary>
    protected static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(15);

    private readonly CheckScheduler _checks = new();

    protected VirtualTimeTest()
        : base(CreateSetup("""
            akka.loglevel = ERROR
            akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
            akka.actor {
              default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
              serialize-messages = on
              serializers.ha-cluster = "HaActors.Actors.Serialization.ClusterMessageSerializer, HaActors.Actors"
              serialization-bindings { "HaActors.Actors.Model.IClusterMessage, HaActors.Actors" = ha-cluster }
            }
            akka.test.testkit.startup-timeout = 60s
            """))
    {
        Lan = new FakeLan { Time = Clock };
        Services = new NodeServices(Lan.Join("h1"), DataPlane, Handover, Probes, _checks, Names, new RetainedClusterState(), Clock);
    }

    /// <summary>The timings of the product.</summary>
    protected static NodeTimings Timings { get; } = new();

    protected ManualClock Clock { get; } = new();

    protected FakeLan Lan { get; }

    protected FakeDataPlane DataPlane { get; } = new();

    protected FakeHandover Handover { get; } = new();

    protected FakeProbes Probes { get; } = new();

    protected FakeHostNames Names { get; } = new();

    protected NodeServices Services { get; }

    protected ReplicationContext Replication => new("h1", new(), Services.Problems, Services.Time);

    /// <summary>Starts the actor as a child of the test actor.</summary>
    protected IActorRef Start(Props props) => ActorOfAsTestActorRef<ActorBase>(props, TestActor);

    /// <summary>Advances in ticks, so that a timer that another one starts also fires on time.</summary>
    protected void Advance(TimeSpan time)
    {
        for (; time > TimeSpan.Zero; time -= Tick)
        {
            Clock.Advance(Tick);
            ((TestScheduler)Sys.Scheduler).Advance(Tick);
        }
    }

    /// <summary>Returns the messages of a type that the test actor has received since the last call, and discards the others.</summary>
    protected List<T> Received<T>()
    {
        List<object> messages = [];
        while (HasMessages)
            messages.Add(ExpectMsg<object>());
        return [.. messages.OfType<T>()];
    }

    /// <summary>Advances until the next matching message arrives, and discards the others.</summary>
    protected T Expect<T>(Func<T, bool>? condition = null)
    {
        for (var start = Clock.GetTimestamp(); Clock.GetElapsedTime(start) < TestTimeout; Advance(Tick))
        {
            while (HasMessages)
            {
                if (ExpectMsg<object>() is T message && (condition is null || condition(message)))
                    return message;
            }
        }

        throw new TimeoutException($"No matching {typeof(T).Name} arrived.");
    }

    /// <summary>Advances until the condition is true.</summary>
    protected void Until(Func<bool> condition)
    {
        for (var start = Clock.GetTimestamp(); !condition(); Advance(Tick))
            Assert.True(Clock.GetElapsedTime(start) < TestTimeout, "The condition did not become true.");
    }

    protected override void AfterAll()
    {
        _checks.Dispose();
        Services.Notify.Dispose();
        base.AfterAll();
    }

    /// <summary>Gives the node an identity without the cluster extension. Messages to other nodes become dead letters.</summary>
    private static ActorSystemSetup CreateSetup(string config) =>
        BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString(config)).And(new ClusterAccess.Replacement
        {
            Self = new UniqueAddress(Snapshots.Of(1).View.Self, 1),
            Replicator = ActorRefs.Nobody,
            Select = (_, _) => null!,
        });
}
