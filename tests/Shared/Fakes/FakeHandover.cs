using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Wire;

namespace HaActors.Tests.Fakes;

/// <summary>Records the network operations of planned moves, in order, and reports the connection count that a test sets.</summary>
public sealed class FakeHandover : IHandoverNetwork
{
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ImmutableList<string> _calls = [];
    private int _counts;

    /// <summary>For example "keep v1" or "abort v1".</summary>
    public ImmutableList<string> Calls => _calls;

    /// <summary>Connections of every VIP.</summary>
    public int Connections { get; set; }

    /// <summary>How often the connections were counted.</summary>
    public int CountCalls => _counts;

    /// <summary>Whether the operations succeed.</summary>
    public bool IsSupported { get; set; } = true;

    /// <summary>Calls that start with this prefix do not complete until <see cref="Release"/> is called.</summary>
    public string BlockedCallPrefix { get; set; } = "";

    /// <summary>Completes the blocked calls and stops blocking.</summary>
    public void Release()
    {
        BlockedCallPrefix = "";
        _released.TrySetResult();
    }

    public async Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime)
    {
        await RecordCall($"keep {vip.Name}");
        return IsSupported ? new Neighbour(IPAddress.Parse("10.77.0.11"), null) : null;
    }

    public Task AbortConnectionsAsync(VipSettings vip) => RecordCall($"abort {vip.Name}");

    /// <summary>The port on which every VIP has a session of another program; 0 for none.</summary>
    public int OtherPort { get; set; }

    public Task<ImmutableHashSet<string>> FindDatabaseVipsAsync(
        IReadOnlyList<(VipSettings Vip, DatabasePorts Ports)> vips, bool needsListener) =>
        Task.FromResult(vips.Where(each => each.Ports.Contains(OtherPort)).Select(each => each.Vip.Name).ToImmutableHashSet());

    public Task AbortDatabaseSessionsAsync(VipSettings vip, DatabasePorts ports)
    {
        OtherPort = 0;
        return RecordCall($"abort database {vip.Name}");
    }

    /// <summary>All connections go to port 80.</summary>
    public Task<int> CountOtherConnectionsAsync(VipSettings vip, IReadOnlySet<int> ports) =>
        Task.FromResult(ports.Contains(80) ? 0 : Connections);

    public Task<int> CountConnectionsAsync(VipSettings vip)
    {
        Interlocked.Increment(ref _counts);
        return Task.FromResult(Connections);
    }

    /// <summary>This node's address on every interface.</summary>
    public MacAddress Mac { get; } = new(0x0200_0000_0000 + (ulong)Random.Shared.NextInt64(1L << 40));

    /// <summary>The last plan of the relay.</summary>
    public RelayPlan Plan { get; private set; } = RelayPlan.Empty;

    /// <summary>The error with which plans fail to hold their VIPs, or null.</summary>
    public string? HoldError { get; set; }

    public bool DoPeersReturnProbes { get; set; } = true;

    public bool Holds(string vip) => Plan.Held.Any(held => held.Name == vip);

    /// <summary>Whether unknown segments are passed to the other node.</summary>
    public bool Lists(FakeHandover other) =>
        Plan.Links.SelectMany(link => link.Peers).Any(peer => peer.Mac == other.Mac && peer.State != RelayPeerState.Left);

    public async Task<RelayResult> RelayAsync(RelayPlan plan)
    {
        if (BlockedCallPrefix == "relay")
            await _released.Task.ConfigureAwait(false);
        if (!IsSupported)
            return RelayResult.Unsupported;
        Plan = plan;
        var own = new Neighbour(IPAddress.Parse("10.77.0.11"), null) { Mac = Mac };
        var interfaces = plan.Links.SelectMany(link => new[] { link.Interface, link.Vips[0].Interface }).Distinct();
        var probed = from link in plan.Links from peer in link.Peers where peer.IsProbed select new RelayPath(link.Interface, peer.Mac);
        return new RelayResult(
            interfaces.ToImmutableDictionary(name => name, _ => own),
            HoldError is null ? [] : [.. plan.Held.Select(vip => vip.Name)],
            HoldError)
        {
            Probes = probed.ToImmutableDictionary(path => path, _ => DoPeersReturnProbes),
        };
    }

    /// <summary>The last rules of each spread VIP.</summary>
    public ConcurrentDictionary<string, SlotRouting> Slots { get; } = new();

    public async Task<string?> SpreadAsync(VipSettings vip, SlotRouting rules)
    {
        Slots[vip.Name] = rules;
        await RecordCall($"spread {vip.Name}");
        return IsSupported ? null : "as the test wants it";
    }

    public void FailOverSlots(ImmutableArray<IPAddress> node)
    {
    }

    public Task StopSpreadAsync(VipSettings vip) => RecordCall($"gather {vip.Name}");

    public void Dispose()
    {
    }

    private Task RecordCall(string call)
    {
        ImmutableInterlocked.Update(ref _calls, calls => calls.Add(call));
        return BlockedCallPrefix.Length > 0 && call.StartsWith(BlockedCallPrefix, StringComparison.Ordinal)
            ? _released.Task
            : Task.CompletedTask;
    }
}
