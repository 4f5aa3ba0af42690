using System.Collections.Immutable;
using System.Net;

namespace HaActors.Host.Import.Keepalived;

/// <summary>Reads the addresses of a <c>vrrp_instance</c>, the advertised ones first.</summary>
internal static class VrrpAddresses
{
    /// <summary>The HaActors limit per VIP. keepalived also moves addresses that do not fit into an advert.</summary>
    private const int MaxAddresses = 20;

    public static ImmutableArray<HoconItem> Read(KeepalivedBlock instance, ImportWarnings warnings)
    {
        instance.Take("virtual_ipaddress", 1);
        instance.Take("virtual_ipaddress_excluded", 1);
        var addresses = ImmutableArray.CreateBuilder<HoconItem>();
        foreach (var head in instance.Inner
            .Where(inner => inner.Keyword is "virtual_ipaddress" or "virtual_ipaddress_excluded").OrderBy(inner => inner.Keyword.Length)
            .SelectMany(block => block.Inner.Select(line => line.Head)))
        {
            if (Prefix(head.Keyword) is not { } prefix)
                warnings.Changed(head, "not imported: not an IP address.");
            else if (addresses.Count == MaxAddresses)
                warnings.Changed(head, $"not imported: a VIP has at most {MaxAddresses} addresses. Add this one to another VIP.");
            else
                addresses.Add(new HoconItem(prefix, head.Consume(1)));
        }

        // keepalived rejects adverts that list other addresses than its own.
        if (instance.Last("virtual_ipaddress_excluded") is { } excluded
            && addresses.Any(address => excluded.Inner.Any(line => line.Head == address.At)
                && address.Value.Contains(':') == addresses[0].Value.Contains(':')))
        {
            warnings.BuiltIn(excluded.Head, "adverts also list these addresses, so keepalived rejects them. Migrate all nodes together.");
        }

        return addresses.ToImmutable();
    }

    /// <summary>In keepalived, an address without a prefix length is a host address.</summary>
    private static string? Prefix(string text) =>
        text.Split('/') is [var host, .. var length] && IPAddress.TryParse(host, out var address)
            ? $"{address}/{(length.Length > 0 ? length[0] : address.GetAddressBytes().Length * 8)}"
            : null;
}
