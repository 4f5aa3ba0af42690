using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Maintains nftables rules that limit a VIP's ARP traffic to its own interface on a host with several interfaces. Runs on the notifier
/// thread.
/// </summary>
internal sealed class ArpFilter(CrashCleanupList vips, Notifier notifier, Nft nft, KernelStateMonitor states) : IDisposable
{
    private const string Description = $"nftables table {ArpScript.Table}";

    // Coalesces the updates for VIPs that open together. The delay is too short for any of them to become Master.
    private static readonly TimeSpan DebounceDelay = TimeSpan.FromMilliseconds(20);

    private readonly InterfaceChanges _changes = new();
    private string _script = "";        // the active script; empty if none
    private bool _isStale;
    private bool _isDisposed;

    /// <summary>Removes rules left by a previous run.</summary>
    public void RemoveLeftovers() => _ = nft.TryRun($"delete table arp {ArpScript.Table}", out _);

    /// <summary>Schedules an update after VIPs were opened or closed.</summary>
    public void ScheduleUpdate()
    {
        if (_isStale)
            return;
        _isStale = true;
        notifier.Delay(DebounceDelay, Update);
    }

    /// <summary>Updates the rules for the current interfaces. Very cheap if nothing has changed.</summary>
    public void Update()
    {
        if (_isDisposed || (!_changes.ConsumeChanges() && !_isStale))
            return;
        try
        {
            Apply(BuildScript());
            _isStale = false;
        }
        catch (LinuxException)
        {
            _isStale = true;        // the query fails when no file descriptor is available
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        if (_script.Length > 0)
            RemoveLeftovers();
        _changes.Dispose();
    }

    private void Apply(string script)
    {
        // Without nftables, Linux keeps its default ARP behaviour. The documentation describes what to configure by hand in that case.
        if (nft.FindObstacle() is not null)
            return;
        var error = script == _script ? null : nft.Run(script.Length > 0 ? script : ArpScript.Build([], [], nft.Flags));
        states.ReportFeature(KernelFeature.Arp, error is null ? null : nft.AddVersions(error));
        if (script == _script || error is not null)
            return;
        _script = script;
        if (script.Length == 0 || nft.OwnsTables)
        {
            states.Remove(Description);
        }
        else
        {
            states.Add(
                new KernelState(
                    Description,
                    () => nft.HasTable("arp", ArpScript.Table),
                    () => nft.TryRun(_script, out var output) ? null : output.Trim()));
        }
    }

    private string BuildScript()
    {
        ArpScript.InterfaceVips[] bindings = [.. vips.OpenVips
            .SelectMany(AddressesOf, (vip, address) => (Link: vip.LinkOf(address), Address: address))
            .GroupBy(each => each.Link, each => each.Address)
            .Where(group => !ArpScript.HasStrictRpFilter(group.Key))
            .Select(group => new ArpScript.InterfaceVips(group.Key, string.Join(", ", group.Distinct())))];
        var interfaces = InterfaceChanges.ListInterfaces();
        return bindings.Length == 0 || interfaces.Count < 2
            ? ""
            : ArpScript.Build(bindings, interfaces.Where(one => one.Address.Length > 0), nft.Flags);
    }

    private static IEnumerable<IPAddress> AddressesOf(VipSettings vip) =>
        vip.Addresses.Where(prefix => prefix.Address.AddressFamily == AddressFamily.InterNetwork).Select(prefix => prefix.Address);
}
