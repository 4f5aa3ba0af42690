using HaActors.Actors.Cluster;

namespace HaActors.Actors.Providers;

/// <summary>
/// Members that receive no adverts from each other all own the VIP, but only the best-ranked one claims its route. The last report of a
/// dead owner looks the same, so only a new report makes this node yield.
/// </summary>
internal sealed class RivalOwners
{
    private readonly Dictionary<string, long> _reportVersions = [];     // by VIP

    /// <summary>Call for each snapshot in which this node and a peer own the VIP.</summary>
    public bool ShouldYield(ClusterSnapshot snapshot, string self, string vip)
    {
        var claimant = snapshot.Owners()[vip];
        if (claimant == self || snapshot.RouteOf(vip, claimant) is null or { IsRouted: false, Error.Length: > 0 })
            return false;

        var version = snapshot.Reports[claimant].Version;
        var isAlive = _reportVersions.GetValueOrDefault(vip, version) != version;
        _reportVersions[vip] = version;
        return isAlive;
    }

    /// <returns>True if the VIP had a better-ranked owner.</returns>
    public bool Forget(string vip) => _reportVersions.Remove(vip);
}
