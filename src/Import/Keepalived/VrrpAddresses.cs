using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Config.Vips;
using HaActors.Net.Model.Vips;

namespace HaActors.Import.Keepalived;

/// <summary>Reads the addresses of a <c>vrrp_instance</c>, the advertised ones first.</summary>
internal static class VrrpAddresses
{
    private const int MaxAddresses = VipSettings.MaxAddresses;

    private const string OtherFamilyWarning = "not imported: keepalived also ignores this address, because the instance has the other "
        + "address family. Move it to virtual_ipaddress_excluded to use it.";

    public static ImmutableArray<HoconItem> Read(KeepalivedBlock instance, ImportWarnings warnings)
    {
        instance.Consume("virtual_ipaddress", 1);
        instance.Consume("virtual_ipaddress_excluded", 1);
        var addresses = ImmutableArray.CreateBuilder<HoconItem>();
        var isV6 = IsV6(instance);
        var lines = instance.Inner
            .Where(inner => inner.Keyword is "virtual_ipaddress" or "virtual_ipaddress_excluded").OrderBy(inner => inner.Keyword.Length)
            .SelectMany(block => block.Inner.Select(line => (line.Head, IsAdvertised: block.Keyword == "virtual_ipaddress"))).ToArray();
        if (lines.Length == 0 && byte.TryParse(instance.ReadValue("virtual_router_id"), out var id))
        {
            // Such an instance only elects a node for its programs. These ranges are reserved for documentation (RFC 5737, RFC 3849).
            var placeholder = isV6 ? $"2001:db8::{id}/128" : $"203.0.113.{id}/32";
            warnings.AddBlocker(instance.Head, $"{instance.Head}", "the instance has no address, but a VIP needs one. Imported with the "
                + $"placeholder {placeholder}. keepalived rejects these adverts, so migrate all nodes together.");
            return [new HoconItem(placeholder, instance.Head)];
        }

        foreach (var (head, isAdvertised) in lines)
        {
            if (NormalizePrefix(head.Keyword) is not { } prefix)
                warnings.AddBlocker(head, "not imported: not an IP address.");
            else if (isAdvertised && prefix.Contains(':') != isV6)
                warnings.AddNeedsAction(head, OtherFamilyWarning);
            else if (addresses.Count == MaxAddresses)
                warnings.AddBlocker(head, $"not imported: a VIP has at most {MaxAddresses} addresses. Add this one to another VIP.");
            else
                addresses.Add(new HoconItem(prefix, head.Consume(1)));
        }

        return addresses.ToImmutable();
    }

    /// <summary>Keeps excluded addresses out of adverts, because keepalived rejects an address list that differs from its own.</summary>
    public static void WriteAdvertisedCount(HoconBlock vip, KeepalivedBlock instance, ImportWarnings warnings)
    {
        var addresses = vip.GetItems("addresses");
        var excluded = instance.Inner.Where(inner => inner.Keyword == "virtual_ipaddress_excluded").SelectMany(block => block.Inner);
        var isExcluded = addresses.Where(address => address.Value.Contains(':') == addresses[0].Value.Contains(':'))
            .ToLookup(address => excluded.Any(line => line.Head == address.At));
        if (!isExcluded.Contains(false))
        {
            warnings.AddDifference(
                addresses[0].At!, "adverts list excluded addresses if there are no others. Migrate all nodes together.");
        }
        else if (isExcluded.Contains(true))
        {
            vip.Set("advertised-addresses", $"{isExcluded[false].Count()}");
        }
    }

    /// <summary>
    /// Writes the labels of a VIP's addresses. A label that HaActors would reject is skipped, and is later reported as not imported.
    /// </summary>
    public static void WriteLabels(HoconBlock vip)
    {
        var link = vip.GetValue(vip.Has("virtual-mac") ? "virtual-mac-interface" : "interface").Trim('"');
        if (link.Length == 0)
            link = $"vrrp.{vip.GetValue("id")}";
        var labels = new List<HoconItem>();
        foreach (var address in vip.GetItems("addresses").Where(address => !address.Value.Contains(':')))
        {
            var line = address.At!;
            var own = vip.GetItems("address-interfaces").Any(entry => entry.At == line) ? line.ConsumeOption("dev")! : link;
            if (line.Words.SkipWhile(word => word != "label").ElementAtOrDefault(1) is { } label
                && AddressLabels.IsWellFormed(label) && AddressLabels.BelongsTo(label, own))
            {
                labels.Add(new HoconItem($"{address.Value.Split('/')[0]} {line.ConsumeOption("label")}", line));
            }
        }

        if (labels.Count > 0)
            vip.SetList("labels", labels);
    }

    /// <summary>The first source, peer or advertised address in the file determines an instance's family (vrrp_data.c).</summary>
    private static bool IsV6(KeepalivedBlock instance) => instance.Inner
        .SelectMany(inner => inner.Keyword switch
        {
            "virtual_ipaddress" or "unicast_peer" => inner.Inner.Select(line => NormalizePrefix(line.Keyword)),
            "unicast_src_ip" or "mcast_src_ip" => [NormalizePrefix(inner.Head[1])],
            "native_ipv6" => ["::"],
            _ => [],
        })
        .FirstOrDefault(address => address is not null)?.Contains(':') == true;

    /// <summary>In keepalived, an address without a prefix length is a host address.</summary>
    private static string? NormalizePrefix(string text) =>
        text.Split('/') is [var host, .. var length]
        && (Endpoints.TryParseIPv4(host, out var address) || Endpoints.TryParseIPv6(host, out address))
            ? $"{address}/{(length.Length > 0 ? length[0] : address.GetAddressBytes().Length * 8)}"
            : null;
}
