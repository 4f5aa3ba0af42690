using System.Net;
using HaActors.Net.Common;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

// Lets an operator list and clear clients, on any thread.
internal sealed partial class RateTable
{
    // The client that each slot has counted last. A torn or outdated value does not have the hash of its slot, and is ignored.
    private readonly UInt128[] _addresses = new UInt128[RoundUp(clients)];

    /// <summary>Returns the clients that have a slot, including those whose rate has fallen to zero.</summary>
    public IEnumerable<IPAddress> ListClients()
    {
        for (var slot = 0; slot < _keys.Length; slot++)
        {
            if (Volatile.Read(ref _keys[slot]) is var key && key == 0)
                continue;
            var address = Networks.FromUInt128(_addresses[slot], length4: 32, length6: 128).BaseAddress;
            if (StableHash.Compute(address.GetAddressBytes(), _seed) == key)
                yield return address;
        }
    }

    /// <summary>Returns the milliseconds until a client's counts have left both windows.</summary>
    public long GetLifetime(ReadOnlySpan<byte> address, long now)
    {
        var slot = Find(StableHash.Compute(address, _seed));
        if (slot < 0 || LoadOf(slot, now) == 0)
            return 0;
        var (window, elapsed) = Math.DivRem(TimeOf(slot, now), _period);
        return (CountInWindow(slot, window) > 0 ? 2 * _period : _period) - elapsed;
    }

    /// <summary>Returns the milliseconds until the rate of a client that sends nothing more has fallen to a value.</summary>
    public long GetTimeUntil(ReadOnlySpan<byte> address, long rate, long now)
    {
        var slot = Find(StableHash.Compute(address, _seed));
        if (slot < 0)
            return 0;
        var (window, elapsed) = Math.DivRem(TimeOf(slot, now), _period);
        var (current, previous) = (CountInWindow(slot, window), CountInWindow(slot, window - 1));
        // The count of a window decays evenly during the next one.
        var periods = current > rate ? 2 - ((double)rate / current) : 1 - ((double)(rate - current) / Math.Max(previous, 1));
        return Math.Max(0, (long)Math.Ceiling(periods * _period) - elapsed);
    }

    public void Clear(ReadOnlySpan<byte> address)
    {
        var slot = Find(StableHash.Compute(address, _seed));
        if (slot < 0)
            return;
        Volatile.Write(ref _counts[2 * slot], 0);
        Volatile.Write(ref _counts[(2 * slot) + 1], 0);
    }

    private void Remember(ulong key, ReadOnlySpan<byte> address)
    {
        if (Find(key) is >= 0 and var slot)
            _addresses[slot] = AddressRanges.ToUInt128(address);
    }
}
