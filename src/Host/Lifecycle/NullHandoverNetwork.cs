using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;

namespace HaActors.Host.Lifecycle;

/// <summary>The no-op handover network for a node without VIPs.</summary>
internal sealed class NullHandoverNetwork : IHandoverNetwork
{
    public Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime) => Task.FromResult<Neighbour?>(null);

    public Task AbortConnectionsAsync(VipSettings vip) => Task.CompletedTask;

    public Task<int> CountConnectionsAsync(VipSettings vip) => Task.FromResult(0);

    public Task<RelayResult> RelayAsync(RelayPlan plan) => Task.FromResult(RelayResult.Unsupported);

    public Task<string?> SpreadAsync(VipSettings vip, SlotRouting rules) => Task.FromResult<string?>("this node was started without VIPs");

    public void FailOverSlots(ImmutableArray<IPAddress> node)
    {
    }

    public Task StopSpreadAsync(VipSettings vip) => Task.CompletedTask;

    public void Dispose()
    {
    }
}
