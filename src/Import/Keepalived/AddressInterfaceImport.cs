using System.Net;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports the addresses whose <c>dev</c> has no address of its own. Such an interface cannot send adverts, so they stay in the instance's
/// VIP, as with keepalived.
/// </summary>
internal sealed class AddressInterfaceImport(KeepalivedBlock instance, LocalNetworks local, ImportWarnings warnings)
{
    private readonly List<HoconItem> _entries = [];
    private readonly HashSet<string> _links = [];

    /// <summary>True if the VIP leaves a node on which this interface is down, without a track.</summary>
    public bool Contains(string link) => _links.Contains(link);

    /// <summary>Returns true if the address stays in the VIP although it is on another interface.</summary>
    public bool TryAdd(HoconItem address)
    {
        var host = IPAddress.Parse(address.Value.Split('/')[0]);
        if (address.At!.ConsumeOption("dev") is not { } link || link == instance.ReadValue("interface")
            || instance.FindLast("use_vmac") is not null || host.IsIPv6LinkLocal || !local.LacksOwnAddress(link, host))
        {
            return false;
        }

        _entries.Add(new HoconItem($"{host} {link}", address.At));
        _links.Add(link);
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
}
