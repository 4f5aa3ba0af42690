using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Supplies what keepalived takes from the machine's interfaces instead of its file. The import may run on an unrelated machine, so the
/// interfaces count only if an instance's interface has one of its addresses or peers in a subnet.
/// </summary>
internal sealed class LocalNetworks
{
    private readonly Interfaces _interfaces;
    private readonly Interfaces _all;
    private readonly HashSet<IPAddress> _floating;

    public LocalNetworks(Interfaces interfaces, ImmutableArray<KeepalivedBlock> blocks)
    {
        var instances = blocks.Where(block => block.Keyword == "vrrp_instance").ToArray();
        _floating = [.. instances.SelectMany(FloatingAddressesOf)];
        _interfaces = instances.Any(IsLocal) ? interfaces : Interfaces.None;
        _all = interfaces;

        bool IsLocal(KeepalivedBlock instance) => FloatingAddressesOf(instance).Concat(AddressesIn(instance, "unicast_peer"))
            .Where(address => !address.IsIPv6LinkLocal)
            .Any(address => interfaces.AddressesOf(LinkOf(instance)).Any(own => Subnets.Contains(own, address)));
    }

    /// <summary>
    /// Returns the default source of unicast adverts, the first IPv4 address of the interface. Null if it is unknown, or if a peer is
    /// local, because the file is then another machine's or already lists all machines.
    /// </summary>
    public IPAddress? FindUnicastSource(KeepalivedBlock instance)
    {
        var peers = AddressesIn(instance, "unicast_peer").ToArray();
        var own = PermanentAddresses(LinkOf(instance), IPAddress.Any).Select(prefix => prefix.Address).ToArray();
        return peers.Any(Subnets.IsV6) || peers.Intersect(own).Any() ? null : own.FirstOrDefault();
    }

    /// <summary>True if the interface has addresses of this family, but would be in the address's subnet only through a VIP.</summary>
    public bool IsOutsideSubnets(IpPrefix prefix, string link) => !Subnets.IsHostPrefix(prefix)
        && PermanentAddresses(link, prefix.Address) is [_, ..] networks
        && !networks.Any(own => Subnets.Contains(own, prefix.Address));

    /// <summary>True if the interface exists, and has no address of this family besides VIPs and link-local ones.</summary>
    /// <remarks>No subnet can show that such a file belongs to this machine. If it does not, the result works all the same.</remarks>
    public bool LacksOwnAddress(string link, IPAddress ofFamily) => _all.Has(link)
        && _all.AddressesOf(link, ofFamily.AddressFamily).All(own => _floating.Contains(own.Address) || own.Address.IsIPv6LinkLocal);

    private IpPrefix[] PermanentAddresses(string link, IPAddress ofFamily) =>
        [.. _interfaces.AddressesOf(link, ofFamily.AddressFamily).Where(own => !_floating.Contains(own.Address))];

    private static string LinkOf(KeepalivedBlock instance) => instance.FindLast("interface")?.Head[1] ?? "";

    private static IEnumerable<IPAddress> FloatingAddressesOf(KeepalivedBlock instance) =>
        AddressesIn(instance, "virtual_ipaddress").Concat(AddressesIn(instance, "virtual_ipaddress_excluded"));

    private static IEnumerable<IPAddress> AddressesIn(KeepalivedBlock instance, string keyword) =>
        instance.Inner.Where(inner => inner.Keyword == keyword).SelectMany(block => block.Inner)
            .Select(line => IPAddress.TryParse(line.Keyword.Split('/')[0], out var address) ? address : null).OfType<IPAddress>();
}
