using System.Text;
using HaActors.Config.Vips;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Config.Validation;

/// <summary>
/// Validates that VIPs are consistent in themselves and with each other. <see cref="VipAddressValidator"/> validates their addresses.
/// </summary>
internal sealed class VipValidator(ConfigValidationContext context)
{
    public void Validate()
    {
        var vips = context.Services.Vips;
        var hint = vips.Any(v => v.HasDerivedId) ? ". The default is the last byte of the first address; set another id" : "";
        context.MustBeUnique(
            vips.Select(v => (Key: (v.Interface, v.Id, v.IsV6), PathOf(v, "id"), $"{v.Id}")),
            other => $"must be unique per interface and address family; {other} has the same value{hint}");
        context.MustBeUnique(
            vips.Where(v => v.VirtualMac is not null)
                .Select(v => (Key: v.VirtualMac!.Link, PathOf(v, "virtual-mac-interface"), v.VirtualMac!.Link)),
            other => $"must be unique; {other} has the same value");
        context.MustBeUnique(
            vips.Where(v => v.VirtualMac is not null)
                .Select(v => (Key: (v.Interface, v.RouterMac), PathOf(v, "virtual-mac"), $"{v.RouterMac}")),
            other => $"results in the same virtual MAC address as {other} on the same interface; change the id of one VIP");
        foreach (var group in SyncGroups.GroupsOf(vips))
            ValidateSyncGroup(group);
        foreach (var vip in vips)
        {
            ValidatePlacement(vip);
            ValidateVirtualMac(vip);
            ValidateSpread(vip);
            ValidatePassword(vip);
            ValidateTracks(vip);
            new ProviderValidator(context).Validate(vip);
            foreach (var backend in vip.Requires)
                context.MustBeBackend(PathOf(vip, "requires"), backend);
        }
    }

    public static string PathOf(VipSettings vip, string key) => $"ha.vips.{vip.Name}.{key}";

    private void ValidatePlacement(VipSettings vip)
    {
        if (vip.Home is not null && !vip.Eligible.IsEmpty && !vip.Eligible.Contains(vip.Home))
            context.Fail(PathOf(vip, "home"), vip.Home, "must be one of the eligible nodes");
        if (vip is { AddressOwner: true, Home: null })
            context.Fail(PathOf(vip, "address-owner"), "true", "needs home, the node on which the addresses are permanently configured");
        if (vip is { AddressOwner: true, Protocol: RedundancyProtocol.Carp })
            context.Fail(PathOf(vip, "address-owner"), "true", "must be false when protocol = carp, because CARP has no address owners");
        foreach (var name in vip.Eligible.GroupBy(n => n).Where(g => g.Count() > 1))
            context.Fail(PathOf(vip, "eligible"), name.Key, "must name each node once");
    }

    private void ValidateSyncGroup(VipSettings[] group)
    {
        foreach (var vip in group)
        {
            if (vip.AddressOwner)
            {
                context.Fail(PathOf(vip, "together"), vip.Together!,
                    "must not be set when address-owner = true: the addresses cannot be moved off their owner");
            }

            if (group.FirstOrDefault(other => other != vip && other.Apart is not null && vip.Apart is not null) is { } other)
            {
                context.Fail(PathOf(vip, "apart"), vip.Apart!,
                    $"must be set on only one VIP of a together group; {PathOf(other, "apart")} already applies to this VIP");
            }
        }

        if (SyncGroups.GetEligibleNodes(group).IsEmpty && group.Any(vip => !vip.Eligible.IsEmpty))
        {
            context.Fail(
                PathOf(group[0], "together"),
                group[0].Together!,
                $"needs a node that is eligible for all of {string.Join(", ", group.Select(vip => vip.Name))}");
        }
    }

    private void ValidateVirtualMac(VipSettings vip)
    {
        if (vip.VirtualMac is not { } virtualMac)
            return;
        if (vip.AddressOwner)
        {
            context.Fail(PathOf(vip, "virtual-mac"), "true",
                "must be false when address-owner = true: an address owner uses its own MAC address");
        }

        if (!vip.UnicastPeers.IsEmpty && !virtualMac.FromOwnMac)
        {
            context.Fail(PathOf(vip, "virtual-mac-xmit-base"), "false",
                "must be true when unicast-peers is set: unicast adverts are routed normally and use the node's own MAC address");
        }

        var isTaken = context.Interfaces.Has(virtualMac.Link) && !context.Interfaces.OwnLinks.Contains(virtualMac.Link);
        if (isTaken || context.Services.Vips.Any(other => other.Interface == virtualMac.Link))
        {
            context.Fail(PathOf(vip, "virtual-mac-interface"), virtualMac.Link,
                "must not be the name of an existing interface that HaActors did not create");
        }
    }

    private void ValidateSpread(VipSettings vip)
    {
        if (vip.Spread == VipSpread.None)
            return;
        var (path, word) = (PathOf(vip, "spread"), vip.Spread.ToString().ToLowerInvariant());
        if (vip.VirtualMac is not null)
        {
            context.Fail(path, word,
                "must be \"none\" when virtual-mac = true: spreading traffic across nodes requires the interface's own MAC address");
        }
        if (!vip.Accept)
            context.Fail(path, word, "must be \"none\" when accept = false, which drops all packets sent to the VIP's addresses");
        if (vip.AddressOwner)
            context.Fail(path, word, "must be \"none\" when address-owner = true: the addresses belong to a single node");
        if (vip.Addresses.All(address => address.Address.IsIPv6LinkLocal))
            context.Fail(path, word, "must be \"none\" if all addresses are link-local, because they are bound to one node's interface");
    }

    private void ValidatePassword(VipSettings vip)
    {
        var path = PathOf(vip, "password");
        if (vip is { Protocol: RedundancyProtocol.Carp, Password: null })
            context.Fail(path, "", "is required when protocol = carp");
        if (vip is { Protocol: RedundancyProtocol.Carp, Password.Text: var text } && !Ascii.IsValid(text))
            context.Fail(path, Secrets.Hidden, "must contain only ASCII characters when protocol = carp");
        if (vip is { Protocol: RedundancyProtocol.Vrrp2, Password.Text.Length: > Vrrp2Advert.AuthenticationSize })
        {
            context.Fail(
                path,
                Secrets.Hidden,
                $"must be at most {Vrrp2Advert.AuthenticationSize} characters with protocol vrrp2 (RFC 2338 section 5.3.10)");
        }

        if (vip is { Protocol: RedundancyProtocol.Vrrp3, Password: not null })
        {
            context.Fail(path, Secrets.Hidden,
                "must be empty when protocol = vrrp3, because VRRPv3 has no authentication (RFC 9568 section 9)");
        }
    }

    private void ValidateTracks(VipSettings vip)
    {
        foreach (var name in vip.Track)
            context.MustBeOneOf(context.Services.Tracks.Select(track => track.Name), PathOf(vip, "track"), name, "a track");
        foreach (var name in vip.Track.GroupBy(name => name).Where(group => group.Count() > 1))
            context.Fail(PathOf(vip, "track"), name.Key, "must name each track once");
    }
}
