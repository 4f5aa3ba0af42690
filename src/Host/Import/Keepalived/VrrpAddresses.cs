using System.Collections.Immutable;
using System.Net;

namespace HaActors.Host.Import.Keepalived;

/// <summary>Reads the addresses of a <c>vrrp_instance</c>, the advertised ones first.</summary>
internal static class VrrpAddresses
{
    /// <summary>The HaActors limit per VIP. keepalived also moves addresses that do not fit into an advert.</summary>
    private const int MaxAddresses = 20;

    private static readonly string[] OptionsWithValue = ["dev", "brd", "broadcast", "scope", "label", "peer", "preferred_lft", "track_group"];

    /// <param name="link">The interface of the instance.</param>
    public static ImmutableArray<HoconItem> Read(KeepalivedBlock instance, string link, ImportWarnings warnings)
    {
        var addresses = ImmutableArray.CreateBuilder<HoconItem>();
        foreach (var head in instance.Inner
            .Where(inner => inner.Keyword is "virtual_ipaddress" or "virtual_ipaddress_excluded").OrderBy(inner => inner.Keyword.Length)
            .SelectMany(block => block.Inner.Select(line => line.Head)))
        {
            if (Prefix(head.Keyword) is not { } prefix)
                warnings.Add(head, $"{head.Keyword}: must be an address");
            else if (addresses.Count == MaxAddresses)
                warnings.Add(head, $"{head.Keyword}: a VIP has {MaxAddresses} addresses at most; give this one to another VIP");
            else
                addresses.Add(new HoconItem(prefix, head));
            WarnAboutOptions(head, link, warnings);
        }

        return addresses.ToImmutable();
    }

    /// <summary>In keepalived, an address without a prefix length is a host address.</summary>
    private static string? Prefix(string text) =>
        text.Split('/') is [var host, .. var length] && IPAddress.TryParse(host, out var address)
            ? $"{address}/{(length.Length > 0 ? length[0] : address.GetAddressBytes().Length * 8)}"
            : null;

    private static void WarnAboutOptions(Statement head, string link, ImportWarnings warnings)
    {
        for (var i = 1; i < head.Words.Length; i += OptionsWithValue.Contains(head[i]) ? 2 : 1)
        {
            if (head[i] == "dev" && link.Length > 0 && head[i + 1] != link)
                warnings.Add(head, $"{head.Keyword} dev {head[i + 1]}: a VIP has one interface; give that address a VIP of its own");
            else if (head[i] == "peer")
                warnings.Add(head, $"{head.Keyword} peer {head[i + 1]}: addresses have no peer here; notify-master can run ip address change {head.Keyword} peer {head[i + 1]} dev {link}");
        }
    }
}
