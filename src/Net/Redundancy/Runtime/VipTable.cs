using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The machines of the open VIPs, and what the links must know of them. Belongs to the redundancy thread.</summary>
internal sealed class VipTable
{
    private readonly Dictionary<string, VipMachine> _byName = [];
    private readonly List<VipMachine?> _bySlot = [];
    private int _addresses;     // of all of them

    public TimerTable Timers { get; } = new();

    public List<EngineLink> Links { get; } = [];

    public int Count => _byName.Count;

    /// <summary>Counts how often a machine has begun to listen: its beats ask the others to say who is Master.</summary>
    public byte Calls { get; set; }

    /// <summary>By number in the timer table; those of closed VIPs are null. Safe to walk by index while machines come and go.</summary>
    public IReadOnlyList<VipMachine?> BySlot => _bySlot;

    /// <summary>The present ones, for commands: allocates.</summary>
    public VipMachine[] All => [.. _byName.Values];

    /// <summary>Those that are to be on one node, by group; who is held back for a group that it has left is one of its own.</summary>
    public VipMachine[][] Together { get; private set; } = [];

    /// <summary>Room for the addresses of all VIPs, so that their renewal allocates nothing.</summary>
    public InterfaceAddress[] Room { get; private set; } = [];

    /// <summary>Shortest advertisement interval, ticks; <see cref="TimerTable.Never"/>: no VIP is open.</summary>
    public long ShortestInterval { get; private set; } = TimerTable.Never;

    public VipMachine? Find(string name) => _byName.GetValueOrDefault(name);

    public VipMachine Add(VipSettings vip, byte priority, EngineLink link)
    {
        var slot = _bySlot.IndexOf(null);
        if (slot < 0)
        {
            slot = _bySlot.Count;
            _bySlot.Add(null);
        }

        Timers.Add(slot);
        var machine = new VipMachine(vip, priority, link, slot);
        _bySlot[slot] = machine;
        _byName.Add(vip.Name, machine);
        link.Find(vip.Id, vip.IsV6) = machine;
        Include(machine);
        if (vip.Together is not null)
            Regroup();
        return machine;
    }

    public void Remove(VipMachine machine)
    {
        _byName.Remove(machine.Vip.Name);
        machine.Link.Find(machine.Vip.Id, machine.Vip.IsV6) = null;
        _bySlot[machine.Slot] = null;
        Timers.StopAll(machine.Slot);
        machine.IsForgotten = true;
        Refresh();
    }

    /// <summary>Settings of VIPs have changed. Makes the capturing threads look for the addresses of those that are open now.</summary>
    public void Refresh()
    {
        (_addresses, ShortestInterval) = (0, TimerTable.Never);
        foreach (var machine in _byName.Values)
            Measure(machine);
        Regroup();
        foreach (var link in Links)
        {
            var machines = _byName.Values.Where(machine => machine.Link == link).ToList();
            link.Watched = [.. machines.SelectMany(AddressesOf)];
            link.VirtualMacs = [.. machines.Where(machine => machine.Vip.VirtualMac is not null).Select(machine => machine.Mac)];
        }
    }

    private static IEnumerable<WireAddress> AddressesOf(VipMachine machine) => machine.Addresses.Select(address => address.Address);

    /// <summary>As <see cref="Refresh"/> after one more, without a look at the others: hundreds open at once, and no beat is sent meanwhile.</summary>
    private void Include(VipMachine machine)
    {
        Measure(machine);
        var link = machine.Link;
        link.Watched = [.. link.Watched.AsSpan(), .. AddressesOf(machine).ToArray()];
        if (machine.Vip.VirtualMac is not null)
            link.VirtualMacs = [.. link.VirtualMacs, machine.Mac];
    }

    private void Measure(VipMachine machine)
    {
        _addresses += machine.Addresses.Length;
        if (Room.Length < _addresses)
            Room = new InterfaceAddress[2 * _addresses];
        ShortestInterval = Math.Min(ShortestInterval, machine.Parameters.Interval * Ticks.PerMicrosecond);
    }

    private void Regroup() => Together = [.. _byName.Values.Where(machine => !machine.IsClosing && (machine.Vip.Together is not null || machine.IsHeldBack))
        .GroupBy(machine => (machine.Vip.Together, machine.Vip.Together is null ? machine.Vip.Name : "")).Select(group => group.ToArray())];
}
