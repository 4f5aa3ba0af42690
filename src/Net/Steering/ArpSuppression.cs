using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Steering;

/// <summary>Stops interfaces from replying to ARP for VIPs that this node accepts without owning them. Used by one thread.</summary>
internal sealed class ArpSuppression(Nft nft, ArpSettings arp, KernelStateMonitor states)
{
    private readonly Dictionary<string, SavedArpSettings> _settings = [];       // by interface

    public IEnumerable<string> GuardItems => _settings.Values.SelectMany(settings => settings.GuardItems);

    /// <returns>Null on success, otherwise the error.</returns>
    public string? Require(VipSettings vip, int interfaceIndex)
    {
        if (_settings.ContainsKey(vip.Interface) || !HasV4(vip))
            return null;
        var settings = new SavedArpSettings(nft, arp, interfaceIndex, vip.Interface);
        if (settings.Apply() is { } error)
        {
            settings.Restore();
            return Nft.FirstLine(error);
        }

        _settings.Add(vip.Interface, settings);
        foreach (var state in settings.States)
            states.Add(state);
        return null;
    }

    /// <summary>Restores the settings of the interfaces that none of these VIPs needs.</summary>
    public void Retain(IEnumerable<VipSettings> vips)
    {
        foreach (var name in _settings.Keys.Except(vips.Where(HasV4).Select(vip => vip.Interface)).ToArray())
        {
            foreach (var state in _settings[name].States)
                states.Remove(state.Description);
            _settings[name].Restore();
            _settings.Remove(name);
        }
    }

    private static bool HasV4(VipSettings vip) => vip.Addresses.Any(prefix => prefix.Address.AddressFamily == AddressFamily.InterNetwork);
}
