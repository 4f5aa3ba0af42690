using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Rollout;

/// <summary>Describes for a preview what a change does to VIPs, apart from moving them.</summary>
internal sealed partial class VipChanges(ImmutableArray<VipSettings> current, ImmutableArray<VipSettings> next)
{
    private readonly Dictionary<string, VipSettings> _renamed = VipRenames.Find(current, next);

    /// <summary>Lists the routes and rules that the owners add or remove.</summary>
    public IEnumerable<string> ListRouting()
    {
        var before = current.SelectMany(vip => EntriesOf(FindNext(vip)?.Name ?? vip.Name, vip)).ToList();
        var after = next.SelectMany(vip => EntriesOf(vip.Name, vip)).ToList();
        return before.Except(after).Select(each => $"{each.Vip}: remove {each.Entry}")
            .Concat(after.Except(before).Select(each => $"{each.Vip}: add {each.Entry}"));

        static IEnumerable<(string Vip, RoutingEntry Entry)> EntriesOf(string name, VipSettings vip) =>
            vip.Routes.Concat<RoutingEntry>(vip.Rules).Select(entry => (name, entry));
    }

    /// <summary>Warns of what the change newly does to routes and rules, apart from adding and removing them.</summary>
    public IEnumerable<string> ListRoutingWarnings() =>
    [
        .. RuleWarnings.FindHanging(next).Except(RuleWarnings.FindHanging(current)),
        .. RuleWarnings.FindCompeting(next).Except(RuleWarnings.FindCompeting(current)),
        .. from former in current
           let vip = FindNext(former)
           where vip is not null && ReplacesRoutingPrograms(former, vip)
           select $"routes and rules that the replaced notify programs of VIP {vip.Name} have added stay on its owner, also when the VIP "
               + "leaves. After this change, drain the owner, and run the commands of the former notify-backup there once.",
    ];

    /// <summary>Warns of the VIPs whose nodes ignore each other's adverts until all of them have the change.</summary>
    public IEnumerable<string> ListSplits() =>
        from former in current
        let vip = FindNext(former)
        where vip is not null && vip.Eligible.Length != 1 && vip.Addresses.IntersectBy(AddressesOf(former), each => $"{each.Address}").Any()
        let key = FindIncompatibleKey(former, vip)
        where key is not null
        select $"VIP {vip.Name} can have two owners for a moment, because nodes that differ in its {key} ignore each other's adverts. "
            + "Its notify programs may run, and connections may be reset.";

    // What a script does is unknown. It is likely to have added routes if new ones take its place.
    private static bool ReplacesRoutingPrograms(VipSettings former, VipSettings vip)
    {
        var (before, after) = (DescribeCleanUp(former), DescribeCleanUp(vip));
        if (before == after || before.Length == 0)
            return false;
        if (IpCommand().IsMatch(before))
            return IpCommand().Matches(before).Any(command => !after.Contains(command.Value, StringComparison.Ordinal));
        return vip.Routes.Except(former.Routes).Any() || vip.Rules.Except(former.Rules).Any();

        static string DescribeCleanUp(VipSettings vip) => string.Join(' ', vip.Notify.Backup.Concat(vip.Notify.Any));
    }

    [GeneratedRegex(@"\bip (-\w+ )*(route|rule) [^;|&]*[^;|&\s]")]
    private static partial Regex IpCommand();

    private static HashSet<string> AddressesOf(VipSettings vip) => [.. vip.Addresses.Select(prefix => $"{prefix.Address}")];

    // A node with VRRP version 3 reads the adverts of every protocol.
    private static string? FindIncompatibleKey(VipSettings former, VipSettings vip) => vip.Protocol switch
    {
        _ when former.Id != vip.Id => "id",
        _ when former.IsV6 != vip.IsV6 => "first address",
        _ when former.UnicastPeers.IsEmpty != vip.UnicastPeers.IsEmpty => "unicast-peers",
        _ when former.Protocol == RedundancyProtocol.Vrrp3 || vip.Protocol == RedundancyProtocol.Vrrp3 => null,
        _ when former.Protocol != vip.Protocol => "protocol",
        _ when former.Password != vip.Password => "password",
        RedundancyProtocol.Vrrp2 when former.AdvertInterval != vip.AdvertInterval => "advert-interval",
        RedundancyProtocol.Carp when !AddressesOf(former).SetEquals(AddressesOf(vip)) => "addresses",
        _ => null,
    };

    private VipSettings? FindNext(VipSettings former) =>
        _renamed.GetValueOrDefault(former.Name) ?? next.FirstOrDefault(vip => vip.Name == former.Name);
}
