using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Matching;

/// <summary>
/// The networks of a list that changes at run time. A change takes constant time, and a lookup needs one probe for each prefix length in
/// use. One thread changes it; all loops read it without locks or allocation.
/// </summary>
internal sealed class NetworkSet(int capacity)
{
    private const int Bits = 128;

    // How often each network is listed, with IPv4 in its mapped form.
    private readonly ConcurrentDictionary<Prefix, int> _counts = new(concurrencyLevel: 1, capacity);
    private readonly int[] _countByLength = new int[Bits + 1];
    private volatile int[] _lengths = [];

    public void Add(IPNetwork network) => Count(network, 1);

    public void Remove(IPNetwork network) => Count(network, -1);

    /// <param name="address">4 or 16 bytes.</param>
    public bool Contains(ReadOnlySpan<byte> address)
    {
        var number = AddressRanges.ToUInt128(address);
        foreach (var length in _lengths)
        {
            if (_counts.ContainsKey(new Prefix(length == 0 ? 0 : number & (UInt128.MaxValue << (Bits - length)), length)))
                return true;
        }

        return false;
    }

    private void Count(IPNetwork network, int step)
    {
        var prefix = new Prefix(Networks.ToUInt128(network), Networks.MappedPrefixLength(network));
        var count = _counts.GetValueOrDefault(prefix) + step;
        if (count > 0)
            _counts[prefix] = count;
        else if (!_counts.TryRemove(prefix, out _))
            return;

        var wasUsed = _countByLength[prefix.Length] > 0;
        _countByLength[prefix.Length] += step;
        if (wasUsed != (_countByLength[prefix.Length] > 0))
            _lengths = [.. Enumerable.Range(0, Bits + 1).Where(length => _countByLength[length] > 0)];
    }

    private readonly record struct Prefix(UInt128 First, int Length);
}
