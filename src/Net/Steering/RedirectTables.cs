using System.Collections.Immutable;
using System.Globalization;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Steering;

/// <summary>
/// The nftables tables with which a new owner forwards packets to previous owners (<see cref="RedirectScript"/>). Used by one thread.
/// </summary>
internal sealed class RedirectTables(Nft nft, KernelStateMonitor states)
{
    private readonly Dictionary<string, (VipSettings Vip, string Name)> _tables = [];        // by VIP

    /// <summary>The VIPs that have a table.</summary>
    public string[] Vips => [.. _tables.Keys];

    /// <summary>
    /// The items that the crash guard must remove. Tables with the nftables owner flag are not listed: the guard holds their descriptor, so
    /// they disappear when it exits.
    /// </summary>
    public IEnumerable<string> GuardItems =>
        _tables.Values.SelectMany(table =>
            (IEnumerable<string>)[.. CrashGuard.AddressItems(table.Vip), .. nft.OwnsTables ? [] : (string[])[$"nft:{table.Name}"]]);

    /// <summary>Registers the name of a VIP's table, so the crash guard knows it before the table exists.</summary>
    public void Register(VipSettings vip, int interfaceIndex) =>
        // The name includes the IP version, because an IPv4 and an IPv6 virtual router on one interface may have the same id.
        _tables[vip.Name] =
            (vip, string.Create(CultureInfo.InvariantCulture, $"{RedirectScript.Prefix}{interfaceIndex}_ip{(vip.IsV6 ? 6 : 4)}_{vip.Id}"));

    /// <summary>Creates the registered table, or points it to another node.</summary>
    /// <param name="isOwner">See <see cref="IHandoverNetwork.RedirectAsync"/>.</param>
    /// <param name="hasFlows">Whether this node has connections to the VIP.</param>
    /// <returns>Null on success, otherwise the error.</returns>
    public string? SetRedirect(
        VipSettings vip, ImmutableArray<IpPrefix> addresses, Neighbour to, TimeSpan lifetime, bool isOwner, bool hasFlows)
    {
        var name = _tables[vip.Name].Name;
        var error = Install(hasFlows);
        if (error is null && !nft.OwnsTables)
            states.Add(new KernelState(Describe(name), () => nft.HasTable("netdev", name), () => Install(true)));
        return error;

        string? Install(bool hasFlows)
        {
            var flows = hasFlows ? addresses.SelectMany(address => TcpSockets.ListConnectionsTo(address.Address)) : [];
            var script = RedirectScript.Build(
                name, nft.Flags, vip.Interface, addresses, to, lifetime, isOwner, flows, vip.HandoverInterface);
            return nft.Run(script);
        }
    }

    /// <returns>Null on success, otherwise why the VIP's table could not be removed.</returns>
    public string? Remove(string vip)
    {
        if (!_tables.Remove(vip, out var table))
            return null;
        states.Remove(Describe(table.Name));
        return nft.TryRun($"delete table netdev {table.Name}", out var output)
            ? null
            : $"cannot delete table {table.Name}: {Nft.FirstLine(output)}";
    }

    private static string Describe(string name) => $"nftables table {name}";
}
