using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Cluster;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>Sends rollout requests over the cluster's connections, which authenticate and encrypt them.</summary>
internal sealed class AkkaRolloutNetwork(Func<ActorSystem> currentSystem) : IRolloutNetwork
{
    /// <summary>
    /// The name of the actor that receives rollout requests. It is a top-level actor, because it must respond even while a reload replaces
    /// the guardian's children.
    /// </summary>
    public const string ActorName = "rollout";

    public static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The timeout is long enough for a node to download a configuration bundle, or to run a reload that first has to wait for another
    /// reload.
    /// </summary>
    private static readonly TimeSpan WorkTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ConditionalWeakTable<ClusterEvent.CurrentClusterState, ClusterNode[]> _members = [];

    /// <summary>The same instance until the state of the cluster changes.</summary>
    public IReadOnlyList<ClusterNode> Members
    {
        get
        {
            var cluster = Cluster.Get(currentSystem());
            return cluster.IsTerminated ? [] : _members.GetValue(cluster.State, state => ListMembers(state, cluster.SelfAddress));
        }
    }

    /// <summary>Passes the requests that an actor system receives to the agent.</summary>
    public static void Listen(ActorSystem system, RolloutAgent agent) => system.ActorOf(Props.Create<RequestReceiver>(agent), ActorName);

    public static string DescribeTimeout(TimeSpan timeout) =>
        $"no response within {timeout.TotalSeconds:0} s; the node may be down";

    public async Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
    {
        var isQuery = request is RolloutRequest.Ping or RolloutRequest.GetHistory or RolloutRequest.GetChunk or RolloutRequest.Renew
            or RolloutRequest.StartFailed or RolloutRequest.Introduce or RolloutRequest.CompareFiles or UpgradeRequest
            or RolloutRequest.Revoke or RolloutRequest.CompareVariables or RolloutRequest.ListOutdated
            or RolloutRequest.AskLists { Request.IsAnnouncement: false };
        var timeout = isQuery ? QueryTimeout : WorkTimeout;
        try
        {
            var system = currentSystem();
            var path = $"{Cluster.Get(system).SelfAddress.Protocol}://{system.Name}@{peer.Endpoint}/user/{ActorName}";
            using var abandon = new CancellationTokenSource();
            var (agent, message) = (system.ActorSelection(path), RevisionJson.Encode(request));
            IActorRef replyTo = ActorRefs.Nobody;
            var reply = agent.Ask<byte[]>(MessageFor, timeout, abandon.Token);
            while (await Task.WhenAny(reply, Task.Delay(RetryInterval)) != reply)
            {
                // A request to or from a starting node may be lost, so repeat those that are idempotent.
                if (request is RolloutRequest.Ping or RolloutRequest.GetHistory or RolloutRequest.End or RolloutRequest.StartFailed
                    or RolloutRequest.Introduce)
                {
                    agent.Tell(message, replyTo);
                }

                // No response can reach an actor system that this node has replaced to rejoin its cluster.
                if (system.WhenTerminated.IsCompleted || (!isQuery && !Members.Contains(peer)))
                    await abandon.CancelAsync();
            }

            return RevisionJson.Decode<RolloutResponse>(await reply, "the response");

            object MessageFor(IActorRef sender)
            {
                replyTo = sender;
                return message;
            }
        }
        catch (Exception e)
        {
            return new RolloutResponse
            {
                Error = e switch
                {
                    AskTimeoutException => DescribeTimeout(timeout),
                    OperationCanceledException => "the node has become unreachable",
                    _ => e.Message,
                },
            };
        }
    }

    private static ClusterNode[] ListMembers(ClusterEvent.CurrentClusterState state, Address self) =>
    [
        .. Membership.From(state, self).Nodes.Values.Where(node => node.IsUp && node.Reachable)
            .Select(node => new ClusterNode(node.Name, node.Endpoint)),
    ];

    private sealed class RequestReceiver : ReceiveActor
    {
        public RequestReceiver(RolloutAgent agent) => Receive<byte[]>(request => Task.Run(() => agent.HandleAsync(request)).PipeTo(Sender));
    }
}
