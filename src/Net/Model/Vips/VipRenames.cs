using System.Collections.Immutable;

namespace HaActors.Net.Model.Vips;

/// <summary>Recognizes a VIP under a new name: it is the same virtual router, and keeps an address.</summary>
public static class VipRenames
{
    /// <returns>The renamed VIPs, by their former names.</returns>
    public static Dictionary<string, VipSettings> Find(ImmutableArray<VipSettings> before, ImmutableArray<VipSettings> next) => (
        from former in before.ExceptBy(next.Select(vip => vip.Name), vip => vip.Name)
        join vip in next.ExceptBy(before.Select(vip => vip.Name), vip => vip.Name)
            on (former.Interface, former.Id, former.IsV6) equals (vip.Interface, vip.Id, vip.IsV6)
        where vip.Addresses.Intersect(former.Addresses).Any()
        select KeyValuePair.Create(former.Name, vip)).ToDictionary();
}
