using System.Collections.Immutable;
using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Transport;
using HaActors.Actors;
using HaActors.Actors.Cluster;
using HaActors.Actors.Commands;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Host.Peers;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Names;
using HaActors.Tests.Fakes;
using ClusterExtension = Akka.Cluster.Cluster;

namespace HaActors.Cluster.Tests;

/// <summary>One node: an actor system with the shipped transport, the whole tree of actors, and fakes beneath it.</summary>
public sealed class TestNode
{
    private TestNode(
        string name,
        ActorSystem system,
        IActorRef guardian,
        FakeRedundancyEngine engine,
        FakeDataPlane dataPlane,
        FakeHandover handover,
        FakeProbes probes)
    {
        (Name, System, Guardian, Engine, DataPlane, Handover, Probes) = (name, system, guardian, engine, dataPlane, handover, probes);
        Address = ClusterExtension.Get(system).SelfAddress;
    }

    public string Name { get; }

    public ActorSystem System { get; }

    public IActorRef Guardian { get; }

    public FakeRedundancyEngine Engine { get; }

    public FakeDataPlane DataPlane { get; }

    public FakeHandover Handover { get; }

    public FakeProbes Probes { get; }

    public Address Address { get; }

    /// <summary>Resolves every name to 10.0.0.22. The node replicates its templates.</summary>
    public required HostNames Names { get; init; }

    public required IntentHolder Intent { get; init; }

    public static TestNode Start(
        string name, int port, FakeLan lan, ImmutableArray<VipSettings> vips, PlacementSettings placement, BackendSettings backend,
        bool canPartition = false, bool isAuthenticated = false, OperatorIntent? intent = null, NodeConfiguration? settings = null,
        bool awaitsAllNodes = false)
    {
        var configuration = ConfigurationFactory.ParseString(Configuration(name, port));
        var overrides = ConfigurationFactory.ParseString(canPartition ? PartitionableConfig : ExactFailureDetector.Configuration);
        var system = ActorSystem.Create("ha", overrides.WithFallback(configuration));
        ExactFailureDetector.Register(system);
        var dataPlane = new FakeDataPlane();
        var handover = new FakeHandover();
        var probes = new FakeProbes();
        var engine = lan.Join(name);
        var names = new HostNames(_ => [IPAddress.Parse("10.0.0.22")]);
        var services = new NodeServices(
            engine, dataPlane, handover, probes, new CheckScheduler(), new FakeHostNames(), new RetainedClusterState(), TimeProvider.System)
        {
            IsClusterAuthenticated = isAuthenticated,
            Templates = names.Templates,
        };
        services.Intent.Current = intent ?? OperatorIntent.Empty;
        var timings = new NodeTimings
        {
            ReportInterval = TimeSpan.FromMilliseconds(250),
            DuplicateNameDelay = TimeSpan.FromSeconds(1),
            FallbackAfter = TimeSpan.FromSeconds(30),
            MoveTimeout = TestCluster.WaitTimeout,
            ReleaseTimeout = TestCluster.WaitTimeout,
        };
        if (awaitsAllNodes)
            timings = timings with { IntentWriteTimeout = TestCluster.WaitTimeout };
        settings ??= Samples.Settings(name, vips) with { Placement = placement, Backends = [backend] };
        var guardian = system.ActorOf(NodeGuardian.Props(new ActiveSettings(settings), services, timings), "ha");
        return new TestNode(name, system, guardian, engine, dataPlane, handover, probes) { Intent = services.Intent, Names = names };
    }

    /// <summary>Returns the handover calls made for a VIP, in order.</summary>
    public List<string> HandoverCalls(string vip) => [.. Handover.Calls.Where(call => call.Split(' ').Contains(vip))];

    public void Join(Address seed) => ClusterExtension.Get(System).Join(seed);

    public Task<T> AskAsync<T>(object request) => Guardian.Ask<T>(request, TestCluster.WaitTimeout);

    /// <summary>Drops all traffic between this node and another, or restores it.</summary>
    public async Task CutAsync(TestNode other, bool isCut)
    {
        ThrottleMode mode = isCut ? Blackhole.Instance : Unthrottled.Instance;
        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)System).Provider).Transport;
        Assert.True(await transport.ManagementCommand(new SetThrottle(other.Address, ThrottleTransportAdapter.Direction.Both, mode)));
    }

    /// <summary>Partitioned nodes stay members and resume when the connection is restored.</summary>
    private const string PartitionableConfig = """
        akka {
          remote.dot-netty.tcp.applied-adapters = ["trttl"]
          cluster.split-brain-resolver.stable-after = 10m
        }
        """;

    /// <summary>Returns the Akka configuration of a cluster node.</summary>
    public static string Configuration(string name, int port) => $$"""
        akka {
          loglevel = {{Environment.GetEnvironmentVariable("HA_TEST_LOGLEVEL") ?? "ERROR"}}
          actor {
            provider = cluster
            serializers { ha-cluster = "HaActors.Actors.Serialization.ClusterMessageSerializer, HaActors.Actors" }
            serialization-bindings { "HaActors.Actors.Model.IClusterMessage, HaActors.Actors" = ha-cluster }
          }
          remote.dot-netty.tcp {
            transport-class = "{{typeof(PeerTransport).AssemblyQualifiedName}}"
            hostname = "127.0.0.1"
            port = {{port}}
          }
          cluster {
            roles = ["ha-node-{{name}}", "ha-intent"]
            app-version = "{{Membership.ProtocolVersion}}"
            {{IntentActor.ReplicatorSettings}}
            downing-provider-class = "HaActors.Actors.Cluster.Downing, HaActors.Actors"
            # With so short a stable-after, Akka would down all nodes if a busy machine needs 5 s to remove one.
            split-brain-resolver { active-strategy = keep-majority, stable-after = 1s, down-all-when-unstable = off }
            failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 2s }
          }
          coordinated-shutdown { run-by-actor-system-terminate = off, run-by-clr-shutdown-hook = off }
        }
        """;
}
