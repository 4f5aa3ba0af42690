using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Wire;
using HaActors.Sim.Time;

namespace HaActors.Sim.Model;

/// <summary>A model of <see cref="RelayScript"/>, <see cref="SlotScript"/> and the local routes. They end with their process.</summary>
internal sealed class RelayKernel(Machine machine, EventScope scope) : IHandoverNetwork
{
    private const ulong MaxCallTime = 10 * TimeSpan.TicksPerMillisecond;

    private static readonly TimeSpan ContestTime = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan ProbeValidity = TimeSpan.FromSeconds(7);

    private readonly RelayResult _result = new(
        ImmutableDictionary<string, Neighbour>.Empty.Add(Machine.Interface, new(machine.Address, null) { Mac = machine.Mac }), []);

    private readonly bool[] _held = new bool[machine.Site.Vips.Length];
    private readonly TimeSpan[] _contestedUntil = new TimeSpan[machine.Site.Vips.Length];
    private readonly Dictionary<MacAddress, TimeSpan> _provenUntil = [];
    private RelayPlan _plan = RelayPlan.Empty;
    private ImmutableArray<RelayPeer> _peers = [];
    private SiteVip? _spread;
    private SlotRouting? _slots;
    private TimeSpan _busyUntil;

    public IEnumerable<Machine> SlotHolders =>
        (_slots?.Holders ?? []).Distinct().Select(holder => holder == SlotRouting.Here ? machine : MachineOf(_slots!.Nodes[holder].Mac));

    private Site Site => machine.Site;

    /// <summary>True if the kernel treats the VIP as a local address.</summary>
    public bool Accepts(SiteVip vip) => _held[vip.Index] || vip == _spread || machine.Owns(vip);

    /// <summary>The peer to which a packet for the spread VIP is forwarded; null if it stays here.</summary>
    public Machine? FindHolder(int slot, Machine? sender)
    {
        if (_slots is null || _slots.Holders[slot] == SlotRouting.Here || _slots.Nodes.Any(node => node.Mac == sender?.Mac))
            return null;
        return MachineOf(_slots.Nodes[_slots.Holders[slot]].Mac);
    }

    /// <summary>The kernel sees another node's advert even while the process is frozen.</summary>
    public void OnAdvert(byte id)
    {
        foreach (var vip in _plan.Links.SelectMany(link => link.Vips).Where(vip => vip.Id == id))
            _contestedUntil[VipOf(vip).Index] = Site.Now + ContestTime;
    }

    /// <summary>True if the kernel gets every packet for the VIP without asking a peer.</summary>
    public bool IsSole(SiteVip vip) => _plan.Sole.Contains(vip.Name) && Site.Now >= _contestedUntil[vip.Index];

    /// <summary>Follows a client's segment from this machine. Its way through the peers takes no time.</summary>
    public SegmentFate Receive(OpenConnection connection)
    {
        if (!Accepts(connection.Vip))
            return SegmentFate.Dropped;
        if (connection.Process.Kernel == this)
            return SegmentFate.Delivered;

        var fate = _peers.Any(peer => peer.IsAbsent) ? SegmentFate.Dropped : SegmentFate.Reset;
        var isSole = IsSole(connection.Vip);
        var asksThirdNodes = _peers.Any(peer => peer.State == RelayPeerState.Indirect);
        foreach (var listed in _peers.Where(peer => peer.State != RelayPeerState.Left))
        {
            var peer = MachineOf(listed);
            var kernel = peer is not null && !Site.Lan.FiltersSources && Site.Lan.Delivers(machine, peer) ? peer.Process?.Kernel : null;
            var isAsked = listed.IsAbsent || !isSole;
            var isPassedOn = asksThirdNodes && !listed.IsAbsent && kernel?.Reaches(connection) == true;
            if (isPassedOn || (isAsked && kernel == connection.Process.Kernel))
                return connection.Process.Kernel.Accepts(connection.Vip) ? SegmentFate.Delivered : SegmentFate.Dropped;
            if (isAsked && kernel?.ReturnsTo(machine) != true)
                fate = SegmentFate.Dropped;
        }

        return fate;
    }

    public Task<RelayResult> RelayAsync(RelayPlan plan) => Call(() =>
    {
        var planned = plan.Links is [var link] ? link.Peers : [];
        ImmutableArray<RelayPeer> peers = [.. planned.Select(peer => peer with { IsProbed = false })];
        if (!plan.Sole.SetEquals(_plan.Sole))
            machine.Record($"is the sole node of [{string.Join(", ", plan.Sole.Order(StringComparer.Ordinal))}]");
        _plan = plan;
        if (!peers.SequenceEqual(_peers))
            machine.Record($"relays to [{string.Join(", ", peers.Select(peer => $"{MachineOf(peer)?.Name} {peer.State}"))}]");
        _peers = peers;
        Array.Clear(_held);
        foreach (var vip in plan.Held)
            _held[VipOf(vip).Index] = true;
        Site.Clients.SendSegments();
        return _result with
        {
            Probes = planned.Where(peer => peer.IsProbed).ToImmutableDictionary(peer => new RelayPath(Machine.Interface, peer.Mac), Probe),
        };
    });

    // All clients use the proxy.
    public Task<int> CountOtherConnectionsAsync(VipSettings vip, IReadOnlySet<int> ports) => Call(() => 0);

    public Task<ImmutableHashSet<string>> FindDatabaseVipsAsync(
        IReadOnlyList<(VipSettings Vip, DatabasePorts Ports)> vips, bool needsListener) => Task.FromResult<ImmutableHashSet<string>>([]);

    public Task AbortDatabaseSessionsAsync(VipSettings vip, DatabasePorts ports) => throw new NotSupportedException();

    public Task<int> CountConnectionsAsync(VipSettings vip) => Call(() => FindConnections(vip).Sum(each => each.Count));

    public Task AbortConnectionsAsync(VipSettings vip) => Call(() =>
    {
        FindConnections(vip).ForEach(connection => Site.Clients.Reset(connection, machine));
        return true;
    });

    public Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime) => Call<Neighbour?>(() =>
    {
        _spread = VipOf(vip);
        return _result.Interfaces[Machine.Interface];
    });

    public Task<string?> SpreadAsync(VipSettings vip, SlotRouting routing) => Call<string?>(() =>
    {
        SetSlots(routing);
        return null;
    });

    public void FailOverSlots(ImmutableArray<IPAddress> node) => scope.After(TimeSpan.FromMilliseconds(1), () =>
    {
        var index = _slots?.Nodes.ToList().FindIndex(each => node.Contains(each.Address!)) ?? -1;
        if (index >= 0 && _slots!.WithoutNode(index) is { } next)
            SetSlots(next);
    });

    public Task StopSpreadAsync(VipSettings vip) => throw new NotSupportedException();

    public void Dispose()
    {
    }

    private IEnumerable<Machine> PeersIn(RelayPeerState state) =>
        _peers.Where(peer => peer.State == state).Select(MachineOf).OfType<Machine>();

    private bool ReturnsTo(Machine sender) =>
        !Site.Lan.FiltersSources && _peers.Any(peer => peer.Mac == sender.Mac) && Site.Lan.Delivers(machine, sender);

    private bool Reaches(OpenConnection connection) =>
        PeersIn(RelayPeerState.Present).Any(peer => peer.Process == connection.Process && Site.Lan.Delivers(machine, peer));

    /// <returns>The result of the earlier probes.</returns>
    private bool Probe(RelayPeer listed)
    {
        const int copies = 6;
        var isProven = Site.Now < _provenUntil.GetValueOrDefault(listed.Mac);
        var peer = MachineOf(listed)!;
        if (Enumerable.Range(0, copies).Any(_ => Site.Lan.Delivers(machine, peer) && peer.Process?.Kernel.ReturnsTo(machine) == true))
            _provenUntil[listed.Mac] = Site.Now + ProbeValidity;
        return isProven;
    }

    private void SetSlots(SlotRouting routing)
    {
        _slots = routing;
        machine.Record($"spreads over [{string.Join(", ", SlotHolders.Select(holder => holder.Name))}]");
        Site.Clients.SendSegments();
    }

    private Machine? MachineOf(RelayPeer peer) => peer == RelayPeer.Unheard ? null : MachineOf(peer.Mac);

    private Machine MachineOf(MacAddress mac) => Site.Machines[mac.Value - Site.Machines[0].Mac.Value];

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
