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
    private ImmutableArray<(int Length, ConcurrentDictionary<UInt128, NetworkBan> Bans)> _byLength = [];

    /// <summary>Raised on the caller's thread when a ban is set or removed.</summary>
    public event Action<NetworkBan>? Changed;

    /// <summary>Replaces any earlier ban of the network.</summary>
    public void Set(NetworkBan ban)
    {
        Store(ban);
        Changed?.Invoke(ban);
    }

    public NetworkBan? Find(IPNetwork network) => _byLength.FirstOrDefault(each => each.Length == Networks.MappedPrefixLength(network))
        .Bans?.GetValueOrDefault(Networks.ToUInt128(network));

    public IEnumerable<NetworkBan> All() => _byLength.SelectMany(each => each.Bans, (_, entry) => entry.Value);

    /// <param name="address">4 or 16 bytes.</param>
    /// <param name="openOn">The frontend of a connection that is already open; null for a new one.</param>
    public bool Contains(ReadOnlySpan<byte> address, string? openOn = null)
    {
        var byLength = _byLength;
        if (byLength.IsEmpty)
            return false;
        var number = AddressRanges.ToUInt128(address);
        foreach (var (length, bans) in byLength)
        {
            if (bans.TryGetValue(length == 0 ? 0 : number & (UInt128.MaxValue << (128 - length)), out var ban)
                && (openOn is null || ban.Frontends.Contains(openOn) ? ban.EndUnixMs : ban.ClosesAllUntil) > UnixNow)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Raises the change event again for every ban.</summary>
    internal void RepublishAll()
    {
        foreach (var ban in All())
            Changed?.Invoke(ban);
    }

    private static long UnixNow => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private void Store(NetworkBan ban)
    {
        var length = Networks.MappedPrefixLength(ban.Network);
        lock (_lock)
        {
            var bans = _byLength.FirstOrDefault(each => each.Length == length).Bans;
            if (ban.EndUnixMs <= UnixNow)
            {
                bans?.TryRemove(Networks.ToUInt128(ban.Network), out _);
                if (bans is { IsEmpty: true })
                    _byLength = _byLength.RemoveAll(each => each.Length == length);
                return;
            }

            if (bans is null)
                _byLength = _byLength.Add((length, bans = new ConcurrentDictionary<UInt128, NetworkBan>()));
            bans[Networks.ToUInt128(ban.Network)] = ban;
        }
    }
}
