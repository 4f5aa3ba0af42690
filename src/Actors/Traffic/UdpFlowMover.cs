using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>Moves the UDP flows of a drained server. Owned by the traffic supervisor.</summary>
internal sealed class UdpFlowMover(IDataPlane plane, IActorContext context)
{
    /// <summary>Does not await the peers. The command that waits repeats the request until their counts are zero.</summary>
    public void MoveOnAllNodes(ServerMessages.MoveUdpFlows move, ClusterSnapshot? snapshot)
    {
        Move(move);
        foreach (var peer in snapshot?.View.Nodes.Values.Where(node => node.Reachable && node.Address != snapshot.View.Self) ?? [])
            context.SelectOnNode(peer.Address).Tell(move, context.Self);
        context.Sender.Tell(new AdminMessages.ChangeResult(true, ""));
    }

    public void Move(ServerMessages.MoveUdpFlows move) => plane.MoveUdpFlows(move.Backend, move.Server);
}
