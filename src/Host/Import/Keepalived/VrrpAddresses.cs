using System.Collections.Immutable;
using System.Net;
using HaActors.Host.Config.Vips;

namespace HaActors.Host.Import.Keepalived;

/// <summary>Reads the addresses of a <c>vrrp_instance</c>, the advertised ones first.</summary>
internal static class VrrpAddresses
{
    /// <summary>
    /// The most addresses that a HaActors VIP can have. keepalived allows more, because it also moves addresses that do not fit into an
    /// advert.
    /// </summary>
    private const int MaxAddresses = 20;

    public static ImmutableArray<HoconItem> Read(KeepalivedBlock instance, ImportWarnings warnings)
    {
        instance.Consume("virtual_ipaddress", 1);
        instance.Consume("virtual_ipaddress_excluded", 1);
        var addresses = ImmutableArray.CreateBuilder<HoconItem>();
        foreach (var head in instance.Inner
            .Where(inner => inner.Keyword is "virtual_ipaddress" or "virtual_ipaddress_excluded").OrderBy(inner => inner.Keyword.Length)
            .SelectMany(block => block.Inner.Select(line => line.Head)))
        {
            if (NormalizePrefix(head.Keyword) is not { } prefix)
                warnings.AddChanged(head, "not imported: not an IP address.");
            else if (addresses.Count == MaxAddresses)
                warnings.AddChanged(head, $"not imported: a VIP has at most {MaxAddresses} addresses. Add this one to another VIP.");
            else
                addresses.Add(new HoconItem(prefix, head.Consume(1)));
        }

        // HaActors also advertises the excluded addresses, and keepalived rejects adverts whose address list differs from its own.
        if (instance.FindLast("virtual_ipaddress_excluded") is { } excluded
            && addresses.Any(address => excluded.Inner.Any(line => line.Head == address.At)
                && address.Value.Contains(':') == addresses[0].Value.Contains(':')))
        {
            warnings.AddDifference(
                excluded.Head, "adverts also list these addresses, so keepalived rejects the adverts. Migrate all nodes together.");
        }

        return addresses.ToImmutable();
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
            if (line.Words.SkipWhile(word => word != "label").ElementAtOrDefault(1) is { } label
                && AddressLabels.IsWellFormed(label) && AddressLabels.BelongsTo(label, link))
            {
                labels.Add(new HoconItem($"{address.Value.Split('/')[0]} {line.ConsumeOption("label")}", line));
            }
        }

        if (labels.Count > 0)
            vip.SetList("labels", labels);
    }

    /// <summary>In keepalived, an address without a prefix length is a host address.</summary>
    private static string? NormalizePrefix(string text) =>
        text.Split('/') is [var host, .. var length] && IPAddress.TryParse(host, out var address)
            ? $"{address}/{(length.Length > 0 ? length[0] : address.GetAddressBytes().Length * 8)}"
            : null;
}
