using HaActors.Net.Redundancy;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Fails a node that holds about as many VIPs as an interface has VRIDs.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class CapacityTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public void Every_vip_of_a_failed_node_is_taken_over_once_and_advertised(bool oddAreV6, bool evenAreV6)
    {
        using var lab = LabFixture.CreateLab();

        var takeover = MassTakeover.Run(oddAreV6, evenAreV6);

        var changes = takeover.Transitions.Where(each => each.From != each.To).ToLookup(each => each.Vip, each => (each.From, each.To));
        Assert.Equal((MassTakeover.Vips, MassTakeover.Vips), (changes.Count, takeover.Adverts.Count));
        Assert.All(changes, vip => Assert.Equal([(VipState.Backup, VipState.Master)], vip));
        // A slow machine delays all VIPs alike, but none may be starved by the others.
        Assert.All(takeover.Adverts, vip => Assert.InRange(vip.Count(), MassTakeover.AdvertsPerVip / 2, int.MaxValue));
    }
}
