using System.Net;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Validation;

/// <summary>Validates the addresses of VIPs and their unicast peers against this machine's addresses.</summary>
internal sealed class VipAddressValidator(ConfigValidationContext context)
{
    private readonly HashSet<IPAddress> _floating =
        [.. context.Services.Vips.Where(vip => !vip.IsAddressOwner).SelectMany(vip => vip.Addresses).Select(each => each.Address)];

    public void Validate()
    {
        context.MustBeUnique(
            context.Services.Vips.SelectMany(v =>
                v.Addresses.Select(a => (Key: a.Address, VipValidator.PathOf(v, "addresses"), a.ToString()))),
            other => $"must be unique; it is also in {other}");
        foreach (var vip in context.Services.Vips)
        {
            ValidateAddresses(vip);
            ValidatePeers(vip);
        }
    }

    private void ValidateAddresses(VipSettings vip)
    {
        var (path, interfaces) = (VipValidator.PathOf(vip, "addresses"), context.Interfaces);
        if (vip is { Protocol: RedundancyProtocol.Vrrp2, IsV6: true })
        {
            context.Fail(path, vip.Addresses[0].ToString(),
                "must begin with an IPv4 address: protocol vrrp2 has no adverts over IPv6 (RFC 3768)");
        }

        var seeds = context.Settings.Cluster.Seeds.Select(seed => seed.Host).ToHashSet();
        foreach (var address in vip.Addresses)
        {
            var networks = interfaces.AddressesOf(vip.Interface, address.Address.AddressFamily).Where(IsPermanent).ToArray();
            if (vip.IsAddressOwner && interfaces.Has(vip.Interface) && !networks.Any(own => own.Address.Equals(address.Address)))
            {
                context.Fail(path, address.ToString(), $"must be an address of {vip.Interface} when address-owner = true; the interface "
                    + $"has {Subnets.FormatList(networks, address.Address)}");
            }
            else if (!vip.IsAddressOwner && address.Address.Equals(context.Services.Node.Address))
            {
                context.Fail(path, address.ToString(), "must not be the node's own address");
            }
            else if (!vip.AddressOwner && seeds.Contains(address.Address.ToString()))
            {
                context.Fail(path, address.ToString(), "must not be the address of a node in ha.cluster.seeds");
            }
            else if (interfaces.Has(vip.Interface) && vip.OtherInterfaceOf(address.Address) is null
                && (networks.Length == 0 || !(Subnets.IsHostPrefix(address) || networks.Any(n => Subnets.Contains(n, address.Address)))))
            {
                context.Fail(
                    path,
                    address.ToString(),
                    $"must be in a subnet of {vip.Interface}, which has {Subnets.FormatList(networks, address.Address)}"
                    + AdviseOnSubnet(vip, address, mayBeRouted: networks.Length > 0));
            }
        }
    }

    private string AdviseOnSubnet(VipSettings vip, IpPrefix address, bool mayBeRouted)
    {
        // Every interface has the link-local subnet.
        var other = context.Interfaces.ByName.Keys.Except(["lo", .. context.Interfaces.OwnLinks]).Order(StringComparer.Ordinal)
            .FirstOrDefault(name => context.Interfaces.AddressesOf(name, address.Address.AddressFamily)
                .Any(own => IsPermanent(own) && !own.Address.IsIPv6LinkLocal && Subnets.Contains(own, address.Address)));
        if (other is not null)
            return $"; it is in a subnet of {other}, so set {VipValidator.PathOf(vip, "interface")} = {other}";
        var host = Subnets.ToHostPrefix(address.Address);
        if (mayBeRouted)
            return $"; or write it as {host} if it is routed to this machine";
        var subnet = new IPNetwork(address.Address, address.Length);
        var keys = Subnets.IsHostPrefix(address)
            ? ""
            : $", and write the VIP as {host} with routes = [\"{subnet} dev {vip.Interface}\"] and drain-timeout = 0s";
        return $"; adverts need a source address. Give {vip.Interface} a private address on each node{keys}. "
            + $"Or set interface to one that can send them, and add address-interfaces = [\"{address.Address} {vip.Interface}\"]";
    }

    // A VIP that keepalived still holds disappears with its subnet before the node starts. A node address that is missing or equals a
    // VIP has an error of its own.
    private bool IsPermanent(IpPrefix own) =>
        !_floating.Contains(own.Address) || !context.IsValid("ha.node.address") || own.Address.Equals(context.Services.Node.Address);

    private void ValidatePeers(VipSettings vip)
    {
        var path = VipValidator.PathOf(vip, "unicast-peers");
        foreach (var peer in vip.UnicastPeers.Where(peer => !vip.Addresses.IsEmpty && Subnets.IsV6(peer) != vip.IsV6))
            context.Fail(path, peer.ToString(), $"must have the same address family as {vip.Addresses[0]}, the VIP's first address");
        foreach (var peer in vip.UnicastPeers.Where(peer => vip.Addresses.Any(address => address.Address.Equals(peer))))
            context.Fail(path, peer.ToString(), "must not be an address of the VIP");
        foreach (var peer in vip.UnicastPeers.GroupBy(peer => peer).Where(group => group.Count() > 1))
            context.Fail(path, peer.Key.ToString(), "must name each node once");
        if (vip.UnicastPeers is [var only] && context.Interfaces.AddressesOf(vip.Interface).Any(own => own.Address.Equals(only)))
            context.Fail(path, only.ToString(), "must include a node other than this one");
    }
}
