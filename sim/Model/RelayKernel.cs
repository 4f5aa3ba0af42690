using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Sim.Time;

namespace HaActors.Sim.Model;

/// <summary>A model of the rules of <see cref="RelayScript"/> and of the local routes. They end with their process.</summary>
internal sealed class RelayKernel(Machine machine, EventScope scope) : IHandoverNetwork
{
    private const ulong MaxCallTime = 10 * TimeSpan.TicksPerMillisecond;

    private readonly RelayResult _result = new(
        ImmutableDictionary<string, Neighbour>.Empty.Add(Machine.Interface, new(machine.Address, null) { Mac = machine.Mac }), []);

    private readonly bool[] _held = new bool[machine.Site.Vips.Length];
    private ImmutableArray<RelayPeer> _peers = [];
    private TimeSpan _busyUntil;

    private Site Site => machine.Site;

    /// <summary>True if the kernel treats the VIP as a local address.</summary>
    public bool Accepts(SiteVip vip) => _held[vip.Index] || machine.Owns(vip);

    /// <summary>Follows a client's segment from this machine. Its way through the peers takes no time.</summary>
    public SegmentFate Receive(OpenConnection connection)
    {
        if (!Accepts(connection.Vip))
            return SegmentFate.Dropped;
        if (connection.Process.Kernel == this)
            return SegmentFate.Delivered;

        var fate = SegmentFate.Reset;
        foreach (var listed in _peers)
        {
            if (listed.State == RelayPeerState.Left)
                continue;

            var peer = MachineOf(listed);
            var kernel = peer is not null && Site.Lan.Delivers(machine, peer) ? peer.Process?.Kernel : null;
            if (kernel == connection.Process.Kernel)
                return kernel.Accepts(connection.Vip) ? SegmentFate.Delivered : SegmentFate.Dropped;
            if (kernel?.ReturnsTo(machine) != true)
                fate = SegmentFate.Dropped;
        }

        return fate;
    }

    public Task<RelayResult> RelayAsync(RelayPlan plan) => Call(() =>
    {
        var peers = plan.Links is [var link] ? link.Peers : [];
        if (!peers.SequenceEqual(_peers))
            machine.Record($"relays to [{string.Join(", ", peers.Select(peer => $"{MachineOf(peer)?.Name} {peer.State}"))}]");
        _peers = peers;
        Array.Clear(_held);
        foreach (var vip in plan.Held)
            _held[VipOf(vip).Index] = true;
        Site.Clients.SendSegments();
        return _result;
    });

    public Task<int> CountConnectionsAsync(VipSettings vip) => Call(() => FindConnections(vip).Count);

    public Task AbortConnectionsAsync(VipSettings vip) => Call(() =>
    {
        FindConnections(vip).ForEach(connection => Site.Clients.Reset(connection, machine));
        return true;
    });

    public Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime) => throw new NotSupportedException();

    public Task<string?> SpreadAsync(VipSettings vip, SlotRouting routing) => throw new NotSupportedException();

    public void FailOverSlots(ImmutableArray<IPAddress> node) => throw new NotSupportedException();

    public Task StopSpreadAsync(VipSettings vip) => throw new NotSupportedException();

    public void Dispose()
    {
    }

    private bool ReturnsTo(Machine sender) => _peers.Any(peer => peer.Mac == sender.Mac) && Site.Lan.Delivers(machine, sender);

    private Machine? MachineOf(RelayPeer peer) =>
        peer == RelayPeer.Unheard ? null : Site.Machines[peer.Mac.Value - Site.Machines[0].Mac.Value];

    private SiteVip VipOf(VipSettings vip) => Site.Vips.First(each => each.Name == vip.Name);

    private List<OpenConnection> FindConnections(VipSettings vip) =>
        Site.Clients.Connections.FindAll(connection => connection.Process.Kernel == this && connection.Vip.Name == vip.Name);

    /// <summary>Calls take a random time and complete in order, as on the real worker thread.</summary>
    private Task<T> Call<T>(Func<T> run)
    {
        var done = new TaskCompletionSource<T>();
        var duration = new TimeSpan((long)(Site.Simulation.Draw(machine.Mac.Value) % MaxCallTime));
        _busyUntil = (_busyUntil > Site.Now ? _busyUntil : Site.Now) + duration;
        scope.After(_busyUntil - Site.Now, () => done.SetResult(run()));
        return done.Task;
    }
}

internal enum SegmentFate
{
    Delivered,

    /// <summary>The client retransmits the segment.</summary>
    Dropped,

    Reset,
}
