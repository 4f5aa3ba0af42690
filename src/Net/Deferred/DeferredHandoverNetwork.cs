using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;

namespace HaActors.Net.Deferred;

/// <summary>Starts the handover network at the first VIP. Until then, a node leaves the kernel's rules and routes alone.</summary>
public sealed class DeferredHandoverNetwork(Func<HandoverNetwork> start) : IHandoverNetwork
{
    private readonly Lazy<HandoverNetwork> _network = new(start);

    private HandoverNetwork? Started => _network.IsValueCreated ? _network.Value : null;

    /// <summary>Returns the running network behind the interface, or null.</summary>
    public static HandoverNetwork? Unwrap(IHandoverNetwork network) =>
        network is DeferredHandoverNetwork deferred ? deferred.Started : network as HandoverNetwork;

    public Task<RelayResult> RelayAsync(RelayPlan plan) =>
        Started is null && plan.Links.IsEmpty ? Task.FromResult(RelayResult.Unsupported) : _network.Value.RelayAsync(plan);

    public Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime) => _network.Value.KeepAddressesAsync(vip, lifetime);

    public Task AbortConnectionsAsync(VipSettings vip) => _network.Value.AbortConnectionsAsync(vip);

    public Task<ImmutableHashSet<string>> FindDatabaseVipsAsync(
        IReadOnlyList<(VipSettings Vip, DatabasePorts Ports)> vips, bool needsListener) =>
        _network.Value.FindDatabaseVipsAsync(vips, needsListener);

    public Task AbortDatabaseSessionsAsync(VipSettings vip, DatabasePorts ports) => _network.Value.AbortDatabaseSessionsAsync(vip, ports);

    public Task<int> CountOtherConnectionsAsync(VipSettings vip, IReadOnlySet<int> ports) =>
        _network.Value.CountOtherConnectionsAsync(vip, ports);

    public Task<int> CountConnectionsAsync(VipSettings vip) => _network.Value.CountConnectionsAsync(vip);

    public Task<string?> SpreadAsync(VipSettings vip, SlotRouting routing) => _network.Value.SpreadAsync(vip, routing);

    public Task StopSpreadAsync(VipSettings vip) => _network.Value.StopSpreadAsync(vip);

    public void FailOverSlots(ImmutableArray<IPAddress> node) => Started?.FailOverSlots(node);

    /// <summary>Starts the network now, if it is not running yet.</summary>
    public void Start() => _ = _network.Value;

    public void Dispose() => Started?.Dispose();
}
