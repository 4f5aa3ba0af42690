using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Messages;
using HaActors.Config;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>A short-lived actor system that sends a few queries to cluster nodes without joining the cluster.</summary>
internal sealed class ClusterQueryClient : IAsyncDisposable
{
    private readonly ActorSystem _system;

    public ClusterQueryClient(HostSettings settings, ILoggerFactory logs) =>
        _system = ActorSystemHost.CreateSystem(settings, settings.Cluster.CreateIdentity(), logs, "akka.remote.dot-netty.tcp.port = 0");

    public ActorSystem System => _system;

    /// <summary>Queries a node for the members of its cluster. Returns empty if it has not joined one, and null on timeout.</summary>
    public Task<ImmutableArray<string>?> QueryMembersAsync(HostPort node, TimeSpan timeout) =>
        ActorSystemHost.AskMembersAsync(_system, node, timeout);

    /// <summary>Sends the request and returns whether the member acknowledged it in time.</summary>
    /// <param name="member">"HOST:PORT".</param>
    public async Task<bool> TryBeginForwardingAsync(string member, OutsideOwnerMessages.BeginForwarding message, TimeSpan timeout)
    {
        try
        {
            await SelectHandoverActor(member).Ask<OutsideOwnerMessages.Forwarding>(message, timeout);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    public void Tell(string member, OutsideOwnerMessages.EndForwarding message) => SelectHandoverActor(member).Tell(message);

    public async ValueTask DisposeAsync() => await ActorSystemHost.ShutdownAsync(_system);

    private ActorSelection SelectHandoverActor(string member) =>
        _system.ActorSelection(
            $"{Cluster.Get(_system).SelfAddress.Protocol}://{_system.Name}@{member}/user/{ActorSystemHost.GuardianName}/vips/handover");
}
