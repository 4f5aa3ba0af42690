using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Serialization;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Peers;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;

namespace HaActors.Host.Lifecycle;

/// <summary>Sends idempotent requests to cluster nodes over its own connections, without joining the cluster. Thread-safe.</summary>
internal sealed class ClusterQueryClient(HostSettings settings) : IRolloutNetwork, IAsyncDisposable
{
    private const string Guardian = $"user/{ActorSystemHost.GuardianName}";
    private const string Handover = $"{Guardian}/vips/handover";

    // The identifier of Akka's ByteArraySerializer.
    private const int BytesSerializer = 4;

    private readonly PeerIdentity? _identity = settings.Cluster.CreateIdentity();
    private readonly ClusterMessageSerializer _serializer = new(null);
    private readonly ConcurrentDictionary<string, QueryConnection> _connections = [];

    IReadOnlyList<ClusterNode> IRolloutNetwork.Members => [];

    /// <summary>Queries a node for the members of its cluster. Returns empty if it has not joined one, and null on timeout.</summary>
    public async Task<ImmutableArray<string>?> QueryMembersAsync(HostPort node, TimeSpan timeout, CancellationToken cancellation = default)
    {
        var query = new ClusterMessages.AskCluster($"{new HostPort($"{settings.Services.Node.Address}", settings.Cluster.Port)}");
        if (await To($"{node}").AskAsync(Guardian, Serialize(query), timeout, cancellation) is not { } reply)
            return null;
        var manifest = _serializer.Manifest(new ClusterMessages.ClusterHere([]));
        return (_serializer.FromBinary(reply, manifest) as ClusterMessages.ClusterHere)?.Members;
    }

    public async Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
    {
        var timeout = AkkaRolloutNetwork.QueryTimeout;
        var payload = new RemotePayload(BytesSerializer, "", RevisionJson.Encode(request));
        try
        {
            return await To(peer.Endpoint).AskAsync($"user/{AkkaRolloutNetwork.ActorName}", payload, timeout) is { } reply
                ? RevisionJson.Decode<RolloutResponse>(reply, "the response")
                : new RolloutResponse { Error = AkkaRolloutNetwork.DescribeTimeout(timeout) };
        }
        catch (Exception e)
        {
            return new RolloutResponse { Error = e.Message };
        }
    }

    /// <summary>Sends the request and returns whether the member acknowledged it in time.</summary>
    /// <param name="member">"HOST:PORT".</param>
    public async Task<bool> TryBeginForwardingAsync(string member, OutsideOwnerMessages.BeginForwarding message, TimeSpan timeout) =>
        await To(member).AskAsync(Handover, Serialize(message), timeout) is not null;

    public async Task EndForwardingAsync(string member, OutsideOwnerMessages.EndForwarding message, TimeSpan timeout)
    {
        await To(member).TellAsync(Handover, Serialize(message), timeout);
        // Akka may drop messages that arrive just before the close. A reply shows that it has read them.
        await QueryMembersAsync(HostPort.Parse(member), timeout);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_connections.Values.Select(connection => connection.CloseAsync()));

    private QueryConnection To(string node) =>
        _connections.GetOrAdd(node, _ => new QueryConnection(settings, _identity, HostPort.Parse(node)));

    private RemotePayload Serialize(object message) =>
        new(_serializer.Identifier, _serializer.Manifest(message), _serializer.ToBinary(message));
}
