using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Steering.Flows;

namespace HaActors.Net.Steering;

/// <summary>Applies a <see cref="RelayPlan"/> as routes and nftables rules. Used by one thread.</summary>
/// <param name="addressesOn">Returns this node's addresses on an interface.</param>
/// <param name="updateCrashGuard">Passes <see cref="GuardItems"/> to the crash guard.</param>
internal sealed class KernelRelay(
    Nft nft, ArpSuppression arp, KernelStateMonitor states, Func<InterfaceInfo, Neighbour> addressesOn, Action updateCrashGuard)
    : IDisposable
{
    private readonly RelayTables _tables = new(nft, states);
    private readonly LocalRoutes _routes = new();
    private readonly RelayProbes _probes = new(nft);
    private ImmutableHashSet<string> _moved = [];
    private Dictionary<string, InterfaceInfo> _interfaces = [];
    private ImmutableArray<RelayLink> _links = [];

    public ImmutableArray<VipSettings> Held { get; private set; } = [];

    public bool IsActive => !Held.IsEmpty || !_links.IsEmpty;

    /// <inheritdoc cref="RelayTables.Descriptors"/>
    public IEnumerable<int> Descriptors => _tables.Descriptors;

    /// <summary>The items that the crash guard must remove. They include the VIPs, which must not outlive the rules.</summary>
    public IEnumerable<string> GuardItems =>
    [
        .. Held.SelectMany(CrashGuard.AddressItems),
        .. Held.SelectMany(AddressesOf).Select(address => $"route:{address}"),
        .. _links.IsEmpty ? [] : _tables.GuardItems,
    ];

    /// <inheritdoc cref="RelayTables.Initialize"/>
    public string? Initialize(bool adopts)
    {
        _routes.ListOwnRoutes().ForEach(adopts ? _routes.Adopt : _routes.Remove);
        return _tables.Initialize(adopts);
    }

    public RelayResult Apply(RelayPlan plan)
    {
        var hasNewInterface = RefreshInterfaces(plan);
        var own = _interfaces.ToImmutableDictionary(each => each.Key, each => addressesOn(each.Value));
        foreach (var address in _routes.Addresses.Except(plan.Held.SelectMany(AddressesOf)).ToArray())
            _routes.Remove(address);

        Held = plan.Held;
        var previous = _links;
        _links =
        [
            .. plan.Links.Where(link => own.ContainsKey(link.Interface))
                .Select(link => link with
                {
                    Peers = link.Peers.RemoveAll(IsBehindRouter),
                    HasStrictRpFilter = ArpScript.HasStrictRpFilter(link.Interface),
                })
                .Where(link => !link.Peers.IsEmpty || !plan.LastResorts.IsEmpty),
        ];
        updateCrashGuard();
        var failures = Held.Select(vip => (vip.Name, Error: Hold(vip, plan.Moved.Contains(vip.Name))))
            .Where(each => each.Error is not null).ToArray();
        if (_routes.Addresses.Count > 0)
            states.Add(_routes.State);
        else
            states.Remove(_routes.State.Description);

        var active = plan with
        {
            Links = _links,
            IsForwarding = !plan.Moved.IsEmpty && SystemSettings.Read("net/ipv4/ip_forward") != 0,
            OwnAddresses = [.. _interfaces.Values.SelectMany(OwnAddressesOf)],
        };
        var waiting = plan.HttpBinds.IsEmpty ? [] : WaitingClients.Read(nft, previous, _links);
        var error = _tables.Apply(active, own, hasNewInterface);
        if (waiting.Count > 0)
            WaitingClients.Tickle(waiting);
        var probes = error is null ? _probes.Run(_links, _interfaces) : ImmutableDictionary<RelayPath, bool>.Empty;
        ForgetPortForwards(active);
        error ??= failures.FirstOrDefault().Error;
        if (plan.Links.FirstOrDefault(link => !own.ContainsKey(link.Interface) && own.ContainsKey(link.Vips[0].Interface)) is { } missing)
            error ??= $"the handover interface {missing.Interface} is missing or is not an Ethernet link";
        return new RelayResult(own, [.. failures.Select(each => each.Name)], error) { Probes = probes };
    }

    public void Dispose()
    {
        _routes.Dispose();
        _tables.Dispose();
        _probes.Dispose();
    }

    private static IEnumerable<IPAddress> OwnAddressesOf(InterfaceInfo info) =>
        info.OwnV4.Concat(info.GlobalsV6).Select(address => address.ToIPAddress());

    /// <summary>The new owner adopts them. Their entries would prolong the drain, and be outdated when the VIP returns.</summary>
    private void ForgetPortForwards(RelayPlan plan)
    {
        var released = plan.Moved.Except(_moved);
        _moved = plan.Moved;
        if (released.IsEmpty)
            return;

        foreach (var network in plan.Links.SelectMany(link => GatewayNetwork.FindAll(plan, link)))
        {
            ForwardedFlows.Delete(
                [.. network.Vips.Where(vip => released.Contains(vip.Name)).SelectMany(AddressesOf)],
                server => network.Prefix.Contains(server) && !plan.OwnAddresses.Contains(server));
        }
    }

    /// <returns>True if an interface was created or replaced.</returns>
    private bool RefreshInterfaces(RelayPlan plan)
    {
        var before = _interfaces;
        var names = plan.Links.SelectMany(link => new[] { link.Interface, link.Vips[0].Interface })
            .Union(plan.Held.Select(vip => vip.Interface));
        try
        {
            _interfaces = names.Select(InterfaceInfo.Find).OfType<InterfaceInfo>().Where(info => info.Mac != default)
                .ToDictionary(info => info.Name);
        }
        catch (LinuxException)
        {
            // The query fails when no file descriptor is available. The last result is still the best guess.
        }

        return _interfaces.Values.Any(info => before.GetValueOrDefault(info.Name)?.Index != info.Index);
    }

    /// <returns>Null on success, otherwise the error.</returns>
    private string? Hold(VipSettings vip, bool hasMoved)
    {
        if (!_interfaces.TryGetValue(vip.Interface, out var info))
            return null;
        var error = arp.Require(vip, info.Index);
        foreach (var address in AddressesOf(vip).Where(address => !_routes.Contains(address, info.Index)))
            error ??= _routes.Add(address, new LocalRoutes.Route(addressesOn(info).Address, info.Index));
        foreach (var address in AddressesOf(vip))
            _routes.SetForeign(address, hasMoved ? info.Index : null);
        return error;
    }

    private static IEnumerable<IPAddress> AddressesOf(VipSettings vip) => vip.RelayedAddresses().Select(prefix => prefix.Address);

    // Connecting a UDP socket only looks up the route.
    private static bool IsBehindRouter(RelayPeer peer)
    {
        if (peer.UnverifiedAddress is not { } address)
            return false;
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.DontRoute, true);
            socket.Connect(address, 9);
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.NetworkUnreachable;
        }
    }
}
