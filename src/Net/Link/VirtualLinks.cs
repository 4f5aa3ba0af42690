using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net.Sockets;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;

namespace HaActors.Net.Link;

/// <summary>
/// Manages the macvlan links that carry virtual MACs, and the sysctls that stop a link and its parent interface from answering ARP for each
/// other's addresses. An alias marks a link as ours and records the parent's original settings for a later run. Other links are never
/// touched. Links are created in the down state. Use from one thread in the namespace of the interfaces; each call may block for about 10
/// ms.
/// </summary>
internal sealed class VirtualLinks(ArpSettings arp, KernelStateMonitor states)
{
    /// <summary>The alias prefix of every link that this program creates.</summary>
    public const string Alias = "haactors";

    private static readonly (string, int)[] V4Settings = [("arp_ignore", 1), ("arp_announce", 2), ("rp_filter", 2)];
    private static readonly (string, int)[] V6Settings =
        [("addr_gen_mode", 1), ("accept_ra", 0), ("autoconf", 0), ("mldv2_unsolicited_report_interval", 10)];

    private readonly Dictionary<string, CreatedLink> _created = [];
    private HashSet<string> _inherited = [];

    /// <summary>Names of the links in this namespace that any run of this program has created.</summary>
    public static IEnumerable<string> ListNames() => Macvlan.ListLinks().Where(IsOurs).Select(link => link.Name);

    /// <summary>Like <see cref="ListNames"/>, with the parent of each link.</summary>
    public static IEnumerable<(string Name, string Parent)> ListParents() =>
        Macvlan.ListLinks().Where(IsOurs).Select(link => (link.Name, link.Alias.Split(' ').ElementAtOrDefault(1) ?? ""));

    /// <summary>Removes links left by a previous run, and restores the settings of their parents.</summary>
    /// <param name="inherited">The links that carry traffic since before an upgrade. <see cref="TryCreate"/> adopts them.</param>
    public void RemoveLeftovers(params IEnumerable<string> inherited)
    {
        _inherited = [.. inherited];
        foreach (var link in Macvlan.ListLinks().Where(IsOurs).OrderByDescending(link => _inherited.Contains(link.Name)))
        {
            var isInherited = _inherited.Contains(link.Name);
            if (link.Alias.Split(' ') is [_, var parent, .. var settings])
            {
                if (isInherited && settings.Length > 0)
                    arp.Inherit(parent, settings.Select(ParseSetting));
                else if (settings.Length > 0)
                    arp.RestoreLeftovers(parent, settings.Select(ParseSetting));
            }

            if (!isInherited)
                _ = Macvlan.Delete(link.Index);
        }
    }

    /// <summary>Creates the link of a VIP with a virtual MAC, unless it exists.</summary>
    /// <param name="index">The interface index.</param>
    /// <param name="error">An error message for the operator; empty if the parent does not exist.</param>
    public bool TryCreate(VipSettings vip, out int index, [NotNullWhen(false)] out string? error)
    {
        var name = vip.VirtualMac!.Link;
        var known = _created.GetValueOrDefault(name);
        var found = Macvlan.Find(name);
        index = found?.Index ?? 0;
        error = null;
        if (known is not null && index == known.Index)
            return true;
        ReleaseResources(name);
        var isAdopted = _inherited.Remove(name) && found is not null;
        if (found is { } other && !IsOurs(other))
            error = $"interface {name} already exists and was not created by HaActors";
        else if (found is not null && !isAdopted)
            _ = Macvlan.Delete(index);
        try
        {
            if (error is null && InterfaceInfo.Find(vip.Interface) is null)
                error = "";
            error ??= Create(vip, name, isAdopted, out index);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or LinuxException or SocketException)
        {
            error = e.Message;
            Delete(name);
        }

        return error is null;
    }

    /// <summary>The crash guard's cleanup items for a link, without its addresses.</summary>
    public IEnumerable<string> GuardItems(string name) => _created.TryGetValue(name, out var created)
        ? [string.Create(CultureInfo.InvariantCulture, $"link:{created.Index}"), .. created.Arp?.GuardItems ?? []]
        : [];

    /// <summary>
    /// Sets a link down, so that a Backup does not receive frames that a switch floods (protodown would let them in). A missing link is not
    /// an error.
    /// </summary>
    public void SetDown(string name)
    {
        if (_created.TryGetValue(name, out var created))
            _ = Macvlan.SetDown(created.Index);
    }

    /// <summary>Removes a link, if it is there.</summary>
    public void Delete(string name)
    {
        if (_created.TryGetValue(name, out var created))
            _ = Macvlan.Delete(created.Index);
        ReleaseResources(name);
    }

    private string? Create(VipSettings vip, string name, bool exists, out int index)
    {
        index = 0;
        var parent = InterfaceInfo.Find(vip.Interface)!;
        var carriesV4 = vip.Addresses.Any(address => !IsV6(address));
        var original = carriesV4 ? arp.ReadOriginal(vip.Interface) : [];
        var errno = exists ? 0 : Macvlan.Create(name, parent.Index, vip.RouterMac);
        if (errno != 0)
            return new LinuxException($"{Macvlan.Kind} {name} on {vip.Interface}", errno).Message;
        index = Macvlan.Find(name)?.Index ?? throw new IOException($"interface {name} disappeared after it was created");
        _created[name] = new CreatedLink(index, null, null);
        _ = Macvlan.SetAlias(index, string.Join(' ', [Alias, vip.Interface, .. original.Select(one => $"{one.Name}={one.Value}")]));
        Configure(name, vip);
        states.Add(StateOf(name));
        var created = _created[name] = new CreatedLink(index, carriesV4 ? arp.Acquire(vip.Interface) : null, null);
        states.Add(arp.StateOf(vip.Interface));
        if (vip.Addresses.Any(IsV6))
            _created[name] = created with { Groups = new SolicitedGroups(index, vip.Addresses) };
        return null;
    }

    /// <summary>
    /// Configures the link to reply for and announce only its own addresses, and to forward like its parent. It accepts packets from hosts
    /// routed through the parent (rp_filter 2 overrides a global strict setting, because the higher value applies). It generates no IPv6
    /// addresses, because one derived from the virtual MAC would be the same on every node. It reports its multicast groups only
    /// immediately after coming up, because a later report could be sent after the virtual MAC has moved to another node.
    /// </summary>
    private static void Configure(string name, VipSettings vip)
    {
        foreach (var (path, value) in SettingsOf(name))
            SystemSettings.Write(path, value);
        SystemSettings.Write($"net/ipv4/conf/{name}/forwarding", SystemSettings.Read($"net/ipv4/conf/{vip.Interface}/forwarding"));
        if (!SystemSettings.Exists($"net/ipv6/conf/{name}/disable_ipv6"))
            return;
        foreach (var setting in (ReadOnlySpan<string>)["forwarding", "disable_ipv6"])
            SystemSettings.Write($"net/ipv6/conf/{name}/{setting}", SystemSettings.Read($"net/ipv6/conf/{vip.Interface}/{setting}"));
        if (!vip.Addresses.Any(IsV6))
            SystemSettings.Write($"net/ipv6/conf/{name}/disable_ipv6", 1);
    }

    private static IEnumerable<(string Path, int Value)> SettingsOf(string name)
    {
        foreach (var (setting, value) in V4Settings)
            yield return ($"net/ipv4/conf/{name}/{setting}", value);
        foreach (var (setting, value) in SystemSettings.Exists($"net/ipv6/conf/{name}/disable_ipv6") ? V6Settings : [])
            yield return ($"net/ipv6/conf/{name}/{setting}", value);
    }

    /// <summary>The link settings to monitor for drift. Other code recreates a deleted link (see <see cref="KernelState"/>).</summary>
    private static KernelState StateOf(string name)
    {
        // The kernel rounds intervals to jiffies, so compare with what it stored: 10 ms reads back as 12 with HZ = 250.
        var stored = SettingsOf(name).Select(setting => (setting.Path, Value: SystemSettings.Read(setting.Path))).ToArray();
        return new KernelState(
            Describe(name),
            () => stored.All(setting => !SystemSettings.Exists(setting.Path) || SystemSettings.Read(setting.Path) == setting.Value),
            () =>
            {
                foreach (var (path, value) in SettingsOf(name))
                    SystemSettings.Write(path, value);
                return null;
            });
    }

    private static string Describe(string name) => $"settings of {name} below /proc/sys/net";

    private void ReleaseResources(string name)
    {
        states.Remove(Describe(name));
        if (!_created.Remove(name, out var created))
            return;
        created.Arp?.Dispose();
        created.Groups?.Dispose();
    }

    /// <summary>Whether this program created the link.</summary>
    public static bool IsOurs(LinkDescription link) =>
        link.Kind == Macvlan.Kind && (link.Alias == Alias || link.Alias.StartsWith(Alias + ' ', StringComparison.Ordinal));

    private static bool IsV6(IpPrefix address) => address.Address.AddressFamily == AddressFamily.InterNetworkV6;

    private static (string Name, int Value) ParseSetting(string token) =>
        token.Split('=') is [var name, var text] && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? (name, value)
            : ("", 0);

    private sealed record CreatedLink(int Index, ArpSettings.Lease? Arp, SolicitedGroups? Groups);
}
