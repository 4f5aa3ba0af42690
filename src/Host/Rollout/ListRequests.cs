using HaActors.Host.Downloads;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>Carries the <see cref="CopyExchange"/> over the connections of rollouts.</summary>
internal static class ListRequests
{
    public static ListPeers ToListPeers(this IRolloutNetwork network, Func<IReadOnlyList<ClusterNode>> listOthers) =>
        new(listOthers, async (peer, request) => (await network.SendAsync(peer, new RolloutRequest.AskLists(request))).Lists);
}
