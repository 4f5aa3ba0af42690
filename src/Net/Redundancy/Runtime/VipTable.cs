using HaActors.Net.Link;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The state machines of the open VIPs, and the data that the links need about them. Redundancy thread only.</summary>
internal sealed class VipTable(TimeProvider time)
{
    private readonly Dictionary<string, VipMachine> _byName = [];
    private readonly List<VipMachine?> _bySlot = [];
    private int _addressCount;     // across all VIPs

    /// <summary>The current time, in <see cref="Ticks"/>.</summary>
    public long Now => time.GetTimestamp();

    public TimerTable Timers { get; } = new();

    public List<EngineLink> Links { get; } = [];

    public int Count => _byName.Count;

    /// <summary>
    /// Incremented whenever a state machine joins the election. Heartbeats carry it, and a change makes other Masters advertise.
    /// </summary>
    public byte AdvertRequestId { get; set; }

    /// <summary>Indexed by timer table slot; null for closed VIPs. Safe to iterate by index while machines are added and removed.</summary>
    public IReadOnlyList<VipMachine?> BySlot => _bySlot;

    /// <summary>A copy of the current machines, for commands. Allocates.</summary>
    public VipMachine[] All => [.. _byName.Values];

    /// <summary>
    /// The VIPs of each sync group, which must stay together on one node. A VIP that has left its group but is still held back because of
    /// that group is listed as a group of its own.
    /// </summary>
    public VipMachine[][] SyncGroups { get; private set; } = [];

    /// <summary>Holds the addresses of all VIPs, so that renewal does not allocate.</summary>
    public InterfaceAddress[] RenewalBuffer { get; private set; } = [];

    /// <summary>The shortest advert or election interval in ticks; <see cref="TimerTable.Never"/> if no VIP is open.</summary>
    public long MinInterval { get; private set; } = TimerTable.Never;

    /// <summary>The number of other nodes in the cluster, whether or not their heartbeats arrive.</summary>
    public int ExpectedPeers { get; set; } = int.MaxValue;

    /// <summary>True if a node is known that is not in the cluster now.</summary>
    public bool MayPeerReturn { get; set; }

    /// <summary>By the name of the VIP.</summary>
    public IReadOnlyDictionary<string, RelayProof> RelayProofs { get; set; } = new Dictionary<string, RelayProof>();

    /// <summary>See <see cref="IRedundancyEngine.SetOffers"/>.</summary>
    public IReadOnlySet<string> Offers { get; set; } = new HashSet<string>();

    public bool IsOffered(VipMachine machine) =>
        machine is { IsClosing: false, State.State: not VipState.Initialize } && Offers.Contains(machine.Vip.Name);

    public RouterIdSet FindOffers(EngineLink link)
    {
        var offers = default(RouterIdSet);
        foreach (var machine in _bySlot)
        {
            if (machine?.Link == link && IsOffered(machine))
                offers = offers.Add(machine.Vip.Id, machine.Vip.IsV6);
        }

        return offers;
    }

    public VipMachine? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Applies the <see cref="TakeoverPolicy"/> to a VIP and the rest of its sync group.</summary>
    public TakeoverReason DecideTakeover(VipMachine machine)
    {
        var reason = TakeoverPolicy.Decide(machine.Vip, EvidenceFor(machine));
        foreach (var group in SyncGroups)
        {
            if (machine.Vip.Together is null || group[0].Vip.Together != machine.Vip.Together)
                continue;
            foreach (var other in group)
            {
                if (TakeoverPolicy.Decide(other.Vip, EvidenceFor(other)) is var own && own > reason)
                    reason = own;
            }
        }

        return reason;
    }

    public VipMachine Add(VipSettings vip, byte priority, EngineLink link, params EngineLink[] others)
    {
        var slot = _bySlot.IndexOf(null);
        if (slot < 0)
        {
            slot = _bySlot.Count;
            _bySlot.Add(null);
        }

        Timers.Add(slot);
        var machine = new VipMachine(vip, priority, link, others, slot);
        _bySlot[slot] = machine;
        _byName.Add(vip.Name, machine);
        link.FindMachine(vip.Id, vip.IsV6) = machine;
        AddToDerivedData(machine);
        if (vip.Together is not null)
            RebuildSyncGroups();
        return machine;
    }

    public void Rename(VipMachine machine, string name)
    {
        _byName.Remove(machine.Vip.Name);
        machine.Vip = machine.Vip with { Name = name };
        _byName.Add(name, machine);
    }

    public void Remove(VipMachine machine)
    {
        _byName.Remove(machine.Vip.Name);
        machine.Link.FindMachine(machine.Vip.Id, machine.Vip.IsV6) = null;
        _bySlot[machine.Slot] = null;
        Timers.StopAll(machine.Slot);
        machine.IsRemoved = true;
        Refresh();
    }

    /// <summary>Recomputes derived data after VIP settings change, including the addresses that the capture threads watch.</summary>
    public void Refresh()
    {
        (_addressCount, MinInterval) = (0, TimerTable.Never);
        foreach (var link in Links)
            link.Arp.ClearVips();
        foreach (var machine in _byName.Values)
            AddToTotals(machine);
        RebuildSyncGroups();
        foreach (var link in Links)
        {
            var machines = _byName.Values.Where(machine => machine.Link == link).ToList();
            link.Watched = [.. machines.SelectMany(AddressesOf)];
            link.VirtualMacs = [.. machines.Where(machine => machine.Vip.VirtualMac is not null).Select(machine => machine.Mac)];
        }
    }

    private TakeoverEvidence EvidenceFor(VipMachine machine)
    {
        // A VIP that this node has just taken must not hold back the rest of its group.
        var owner = machine.Link.MacOf(machine.State.Master.IsNone ? machine.LastAdvertSource : machine.State.Master);
        var relay = RelayProofs.GetValueOrDefault(machine.Vip.Name, RelayProof.None).EvidenceFor(owner ?? default);
        return new TakeoverEvidence(relay, LacksHeartbeats: owner is null, HadFalseTakeover: Now < machine.Link.CautiousUntil);
    }

    private static IEnumerable<WireAddress> AddressesOf(VipMachine machine) => machine.Addresses.Select(address => address.Address);

    /// <summary>
    /// An incremental <see cref="Refresh"/> for one added VIP. It must be fast, because hundreds of VIPs may open together and no heartbeat
    /// is sent meanwhile.
    /// </summary>
    private void AddToDerivedData(VipMachine machine)
    {
        AddToTotals(machine);
        var link = machine.Link;
        link.Watched = [.. link.Watched.AsSpan(), .. AddressesOf(machine).ToArray()];
        if (machine.Vip.VirtualMac is not null)
            link.VirtualMacs = [.. link.VirtualMacs, machine.Mac];
    }

    private void AddToTotals(VipMachine machine)
    {
        _addressCount += machine.AllAddresses.Length;
        machine.Link.Arp.AddVip(machine.V4Count);
        if (RenewalBuffer.Length < _addressCount)
            RenewalBuffer = new InterfaceAddress[2 * _addressCount];
        MinInterval = Math.Min(MinInterval, machine.Parameters.Shorten(machine.Parameters.Interval) * Ticks.PerMicrosecond);
    }

    private void RebuildSyncGroups() =>
        SyncGroups = [.. _byName.Values.Where(machine => !machine.IsClosing && (machine.Vip.Together is not null || machine.IsHeldBack))
            .GroupBy(machine => (machine.Vip.Together, machine.Vip.Together is null ? machine.Vip.Name : ""))
            .Select(group => group.ToArray())];
}
