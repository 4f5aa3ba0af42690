using System.Net;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports the addresses whose <c>dev</c> has no address of its own. Such an interface cannot send adverts, so they stay in the instance's
/// VIP, as with keepalived. If it lacks only one family, the addresses of the other stay too, so that they do not part.
/// </summary>
internal sealed class AddressInterfaceImport(KeepalivedBlock instance, LocalNetworks local, ImportWarnings warnings)
{
    private readonly List<HoconItem> _entries = [];
    private readonly HashSet<string> _links = [];

    /// <summary>True if the VIP leaves a node on which this interface is down, without a track.</summary>
    public bool Contains(string link) => _links.Contains(link);

    /// <summary>Finds the interfaces that cannot advertise their addresses. Call it before <see cref="TryAdd"/>.</summary>
    public void FindLinks(IEnumerable<HoconItem> addresses) => _links.UnionWith(
        from address in addresses
        let link = FindOtherLink(address)
        where link is not null && local.LacksOwnAddress(link, HostOf(address))
        select link);

    /// <summary>Returns true if the address stays in the VIP although it is on another interface.</summary>
    public bool TryAdd(HoconItem address)
    {
        if (FindOtherLink(address) is not { } link || !_links.Contains(link))
            return false;
        _entries.Add(new HoconItem($"{HostOf(address)} {link}", address.At));
        return true;
    }

    public void Write(HoconBlock vip)
    {
        if (_entries.Count == 0)
            return;
        vip.SetList("address-interfaces", _entries);
        vip.Set("drain-timeout", "0s");
        vip.Comment("drain-timeout", "Connections end when the VIP moves, as with keepalived.");
        warnings.AddCosmetic(_entries[0].At!, "drain-timeout = 0s", "an address is on an interface without an address of its own, so the "
            + "VIP's connections end at a move, as with keepalived. This costs the fast takeover, drills and lossless upgrades.");
    }

    private static IPAddress HostOf(HoconItem address) => IPAddress.Parse(address.Value.Split('/')[0]);

    private string? FindOtherLink(HoconItem address)
    {
        var link = address.At!.ConsumeOption("dev");
        var canStay = instance.FindLast("use_vmac") is null && !HostOf(address).IsIPv6LinkLocal;
        return canStay && link != instance.ReadValue("interface") ? link : null;
    }
}
