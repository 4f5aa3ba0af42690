using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Health.Schedule;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests;

/// <summary>
/// Provides an actor system that verifies that every message is serializable, fake services, and a parent actor that records the messages
/// from the actor under test. For actors that need the cluster extension or other threads; see also <see cref="VirtualTimeTest"/>.
/// </summary>
public abstract class ActorTest : IAsyncLifetime
{
    protected static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(15);

    private readonly BlockingCollection<object> _received = [];
    private readonly CheckScheduler _checks = new();

    protected ActorTest()
    {
        System = ActorSystem.Create("test", ConfigurationFactory.ParseString("""
            akka {
              loglevel = ERROR
              stdout-loglevel = ERROR
              actor {
                provider = cluster
                serialize-messages = on
                serializers { ha-cluster = "HaActors.Actors.Serialization.ClusterMessageSerializer, HaActors.Actors" }
                serialization-bindings { "HaActors.Actors.Model.IClusterMessage, HaActors.Actors" = ha-cluster }
              }
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            }
            """));
        Services =
            new NodeServices(Lan.Join("h1"), DataPlane, Handover, Probes, _checks, Names, new RetainedClusterState(), TimeProvider.System);
    }

    protected ActorSystem System { get; }

    protected FakeLan Lan { get; } = new();

    protected FakeDataPlane DataPlane { get; } = new();

    protected FakeHandover Handover { get; } = new();

    protected FakeProbes Probes { get; } = new();

    protected FakeHostNames Names { get; } = new();

    protected NodeServices Services { get; }

    protected ReplicationContext Replication => new("h1", new(), Services.Problems, Services.Time);

    protected static NodeTimings Timings { get; } = new()
    {
        ReportInterval = TimeSpan.FromMilliseconds(100),
        FallbackAfter = TimeSpan.FromMilliseconds(100),
        CountersInterval = TimeSpan.FromMilliseconds(50),
        SpreadCountInterval = TimeSpan.FromMilliseconds(50),
    };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        _checks.Dispose();
        Services.Notify.Dispose();
    }

    /// <summary>
    /// Starts the actor under a recording parent. Messages sent to the returned reference reach the actor with the parent as sender.
    /// </summary>
    protected IActorRef Start(Props child) => System.ActorOf(Props.Create(() => new Parent(child, _received)));

    /// <summary>Waits for the next matching message and discards the others.</summary>
    protected T Expect<T>(Func<T, bool>? condition = null)
    {
        using var limit = new CancellationTokenSource(TestTimeout);
        while (true)
        {
            if (_received.Take(limit.Token) is T message && (condition is null || condition(message)))
                return message;
        }
    }

    /// <summary>A snapshot in which h1 to hN are members, have reported and own the VIPs that the plan assigns to them.</summary>
    protected static ClusterSnapshot CreateSnapshot(int nodes, Plan plan, int leader = 1) => Snapshots.Of(nodes, plan, leader);

    private sealed class Parent : ReceiveActor
    {
        public Parent(Props child, BlockingCollection<object> received)
        {
            var actor = Context.ActorOf(child, "child");
            ReceiveAny(message =>
            {
                if (actor.Equals(Sender))
                    received.Add(message);
                else
                    actor.Tell(message);
            });
        }
    }
}
