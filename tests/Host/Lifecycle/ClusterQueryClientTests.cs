using System.Net;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Lifecycle;
using HaActors.Host.Peers;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Lifecycle;

/// <summary>The client against a real actor system with a node's settings.</summary>
[Trait("Tier", "Full")]
public sealed class ClusterQueryClientTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("127.0.0.1", null)]
    [InlineData("::1", 'A')]
    public async Task Concurrent_requests_get_their_own_replies(string address, char? secret)
    {
        var settings = CreateSettings(address, secret);
        using var system = Start(settings, out var node);
        await using var client = new ClusterQueryClient(settings);

        var members = client.QueryMembersAsync(node, TestTimeout);
        var response = client.SendAsync(new ClusterNode("h2", $"{node}"), new RolloutRequest.StartFailed("h1", "no address"));

        Assert.Equal("h2:4053", Assert.Single((await members).GetValueOrDefault()));
        Assert.Contains("no address", (await response).Error);
    }

    [Theory]
    [InlineData(null)]
    [InlineData('B')]
    public async Task Client_without_the_cluster_key_gets_no_reply(char? secret)
    {
        using var system = Start(CreateSettings("127.0.0.1", 'A'), out var node);
        await using var client = new ClusterQueryClient(CreateSettings("127.0.0.1", secret));

        Assert.Null(await client.QueryMembersAsync(node, TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task Actor_system_that_has_received_messages_is_freed_when_it_ends()
    {
        var system = await Task.Run(QueryAndTerminateAsync);

        for (var i = 0; i < 50 && system.IsAlive; i++)
        {
            await Task.Delay(300);
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        Assert.False(system.IsAlive);
    }

    [Theory]
    [InlineData("", typeof(TicklessScheduler))]
    [InlineData("akka.scheduler.tick-duration = 20ms", typeof(HashedWheelTimerScheduler))]
    public void Scheduler_has_ticks_only_if_the_operator_configures_them(string akka, Type expected)
    {
        using var system = Start(CreateSettings("127.0.0.1", null) with { Akka = akka }, out _);

        Assert.IsType(expected, system.Scheduler);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<WeakReference> QueryAndTerminateAsync()
    {
        var settings = CreateSettings("127.0.0.1", null);
        var system = Start(settings, out var node);
        await using (var client = new ClusterQueryClient(settings))
            Assert.NotNull(await client.QueryMembersAsync(node, TestTimeout));
        await system.Terminate();
        return new WeakReference(system);
    }

    private static HostSettings CreateSettings(string address, char? secret)
    {
        var settings = TestConfig.ReadValid(TestConfig.Node);
        var key = secret is { } letter ? ClusterKey.Parse("test", $"haactors-cluster-key-1:{new string(letter, 42)}A") : null;
        return settings with
        {
            Cluster = settings.Cluster with { Port = 0, Key = key },
            Services = settings.Services with { Node = settings.Services.Node with { Address = IPAddress.Parse(address) } },
        };
    }

    private static ActorSystem Start(HostSettings settings, out HostPort node)
    {
        var system = ActorSystemFactory.Create(settings, settings.Cluster.CreateIdentity(), NullLoggerFactory.Instance);
        system.ActorOf(Props.Create(() => new Responder()), ActorSystemHost.GuardianName);
        system.ActorOf(Props.Create(() => new Responder()), AkkaRolloutNetwork.ActorName);
        var address = Cluster.Get(system).SelfAddress;
        node = HostPort.Parse($"{address.Host}:{address.Port}");
        return system;
    }

    private sealed class Responder : ReceiveActor
    {
        public Responder()
        {
            Receive<ClusterMessages.AskCluster>(_ => Sender.Tell(new ClusterMessages.ClusterHere(["h2:4053"])));
            Receive<byte[]>(request => Sender.Tell(
                RevisionJson.Encode(new RolloutResponse { Error = $"{RevisionJson.Decode<RolloutRequest>(request, "the request")}" })));
        }
    }
}
