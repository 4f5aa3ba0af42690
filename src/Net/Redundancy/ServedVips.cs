using System.Collections.Immutable;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Redundancy;

/// <summary>The addresses that this node has served or seen advertised, each with its VIP's id. Thread-safe and lock-free.</summary>
public sealed class ServedVips
{
    private ImmutableHashSet<ServedAddress> _addresses = [];

    /// <summary>Raised on the caller's thread when an address is added.</summary>
    public event Action? Changed;

    public ImmutableHashSet<ServedAddress> Addresses => Volatile.Read(ref _addresses);

    public static IEnumerable<ServedAddress> AddressesOf(VipSettings vip) =>
        vip.Addresses.Select(prefix => new ServedAddress($"{prefix.Address}", vip.Id));

    /// <summary>One known address is enough, so that a VIP does not become new by gaining another.</summary>
    public bool Contains(VipSettings vip) => Addresses.Overlaps(AddressesOf(vip));

    public void Add(IEnumerable<ServedAddress> addresses)
    {
        if (ImmutableInterlocked.Update(ref _addresses, known => known.Union(addresses)))
            Changed?.Invoke();
    }
}

/// <summary>An entry of <see cref="ServedVips"/>. Property names are JSON keys on disk.</summary>
public sealed record ServedAddress(string Address, byte Id);
