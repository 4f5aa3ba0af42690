using HaActors.Host.Revisions;
using HaActors.Host.State;

namespace HaActors.Host.Rollout;

/// <summary>Keeps a removed node, and the copy of a running one, out of the cluster, whichever side makes the contact.</summary>
internal static class Introductions
{
    /// <summary>How long a silent peer may hold up other work. A later response still takes effect.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(3);

    /// <summary>Returns false if either node was removed or is a copy. A silent peer is accepted.</summary>
    public static async Task<bool> IntroduceAsync(this IRolloutNetwork network, MemberRoster roster, ClusterNode peer)
    {
        var response = await network.SendAsync(peer, new RolloutRequest.Introduce(roster.Introduce()));
        return response.Introduction is not { } other || roster.Meet(other);
    }

    public static RolloutResponse Respond(MemberRoster roster, RolloutRequest.Introduce request)
    {
        roster.Meet(request.Sender);
        return new RolloutResponse { Introduction = roster.Introduce() };
    }
}
