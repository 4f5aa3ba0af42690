using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// The banned networks and their expiry times. A lookup costs one search per distinct prefix length, regardless of the number of networks.
/// Lookups are lock-free and allocation-free; changes are serialized.
/// </summary>
public sealed class BanTable
{
    /// <summary>The expiry of a ban that an operator has removed. It also clears the counts that would ban the client again.</summary>
    public const long Lifted = 1;

    private readonly Lock _lock = new();
    /// <summary>
    /// Raised on the caller's thread when a ban is set, with its expiry in Unix milliseconds. An expiry in the past lifts the ban.
    /// </summary>
    public event Action<IPNetwork, long>? Changed;

    private ImmutableArray<(int Length, ConcurrentDictionary<UInt128, long> Ends)> _byLength = [];

    /// <summary>Bans a network until a time, replacing any earlier ban of it.</summary>
    /// <param name="endUnixMs">Unix milliseconds. A time in the past removes the ban.</param>
    public void Set(IPNetwork network, long endUnixMs)
    {
        Store(network, endUnixMs);
        Changed?.Invoke(network, endUnixMs);
    }

    private void Store(IPNetwork network, long endUnixMs)
    {
        var length = Networks.MappedPrefixLength(network);
        lock (_lock)
        {
            var ends = _byLength.FirstOrDefault(each => each.Length == length).Ends;
            if (endUnixMs <= UnixNow)
            {
                ends?.TryRemove(Networks.ToUInt128(network), out _);
                if (ends is { IsEmpty: true })
                    _byLength = _byLength.RemoveAll(each => each.Length == length);
                return;
            }

            if (ends is null)
                _byLength = _byLength.Add((length, ends = new ConcurrentDictionary<UInt128, long>()));
            ends[Networks.ToUInt128(network)] = endUnixMs;
        }
    }

    /// <summary>Raises the change event again for every ban.</summary>
    internal void RepublishAll()
    {
        foreach (var (network, end) in All())
            Changed?.Invoke(network, end);
    }

    /// <summary>All banned networks with their expiry times.</summary>
    public IEnumerable<(IPNetwork Network, long EndUnixMs)> All() =>
        _byLength.SelectMany(each => each.Ends, (each, ban) => (Networks.FromUInt128(ban.Key, each.Length - 96, each.Length), ban.Value));

    /// <param name="address">4 or 16 bytes.</param>
    public bool Contains(ReadOnlySpan<byte> address)
    {
        var byLength = _byLength;
        if (byLength.IsEmpty)
            return false;
        var number = AddressRanges.ToUInt128(address);
        foreach (var (length, ends) in byLength)
        {
            if (ends.TryGetValue(length == 0 ? 0 : number & (UInt128.MaxValue << (128 - length)), out var end) && end > UnixNow)
                return true;
        }

        return false;
    }

    private static long UnixNow => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
}
