using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads a VIP's <c>address-interfaces</c>.</summary>
internal static class AddressInterfaceReader
{
    public const string Key = "address-interfaces";

    public static ImmutableArray<(IPAddress Address, string Interface)> Read(Section section, VipSettings vip)
    {
        if (section.Find(Key) is not { } list)
            return [];
        List<(IPAddress Address, string Interface)> entries = [];
        foreach (var item in section.GetList(Key))
        {
            if (item.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var host, var link] || !Names.IsInterfaceName(link)
                || !(Endpoints.TryParseIPv4(host, out var address) || Endpoints.TryParseIPv6(host, out address)))
            {
                section.Reading.Fail(item, "must be an address and its interface, such as \"192.0.2.100 eth1\"");
            }
            else if (!vip.Addresses.Any(own => own.Address.Equals(address)))
            {
                section.Reading.Fail(item, "must name one of the VIP's addresses");
            }
            else if (entries.Exists(earlier => earlier.Address.Equals(address)))
            {
                section.Reading.Fail(item, "must name each address once");
            }
            else if (link == vip.Interface)
            {
                section.Reading.Fail(item, "must name another interface than that of the VIP, which sends the adverts");
            }
            else
            {
                entries.Add((address, link));
            }
        }

        if (entries.Count > 0 && FindConflict(vip) is { } rule)
            section.Reading.Fail(list, rule);
        return [.. entries];
    }

    private static string? FindConflict(VipSettings vip) => vip switch
    {
        { VirtualMac: not null } => "cannot be combined with virtual-mac",
        { Spread: not VipSpread.None } => "cannot be combined with spread",
        { Provider: not null } => "cannot be combined with provider",
        { AddressOwner: true } => "cannot be combined with address-owner",
        { DrainTimeout.Ticks: > 0 } => "needs drain-timeout = 0s, because a former owner cannot serve connections on those interfaces",
        _ => null,
    };
}
