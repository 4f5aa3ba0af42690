using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Matching;

namespace HaActors.Net.Proxy.Limits;

/// <summary>
/// Holds the client limits of all frontends and the client bans, shared by all loops. Code outside the loops also uses it to log and ban
/// offending clients and to report to operators. Thread-safe.
/// </summary>
public sealed class ClientGuard
{
    private const int PrefixBytes = 8;

    private readonly Lock _lock = new();
    private volatile AddressLists _lists = new(new AddressRanges([]), new AddressRanges([]));
    private readonly LimitHitQueue _hitQueue = new();
    private readonly SortedDictionary<string, ImmutableArray<LimitTable>> _limits = new(StringComparer.Ordinal);

    /// <summary>The temporary bans.</summary>
    public BanTable Bans { get; } = new();

    /// <summary>The ports on which frontends listen.</summary>
    public ImmutableHashSet<int> Ports { get; internal set; } = [];

    /// <summary>The ports of frontends whose connections the kernel forwards.</summary>
    public ImmutableHashSet<int> ForwardedPorts { get; internal set; } = [];

    /// <summary>Whether any frontend limits its clients.</summary>
    public bool HasLimits
    {
        get
        {
            lock (_lock)
                return _limits.Values.Any(tables => !tables.IsEmpty);
        }
    }

    /// <summary>Applies the allow and ban lists.</summary>
    public void ApplyLists(ClientLists lists)
    {
        _lists = new AddressLists(new AddressRanges(lists.Allowed), new AddressRanges(lists.Banned));
        // Send all bans to the kernel again, because the allow list may have changed.
        Bans.RepublishAll();
    }

    /// <summary>True if the client is currently banned.</summary>
    /// <param name="address">4 or 16 bytes.</param>
    internal bool IsBanned(ReadOnlySpan<byte> address) =>
        (_lists.Banned.Contains(address) || Bans.Contains(address)) && !IsAllowed(address);

    /// <summary>True if the client is exempt from limits and bans.</summary>
    internal bool IsAllowed(ReadOnlySpan<byte> address) => _lists.Allowed.Contains(address);

    /// <summary>
    /// Returns the clients that exceeded a limit since the last call. A client that was returned recently is not returned again.
    /// </summary>
    /// <param name="max">The maximum number to return; the next call returns the rest.</param>
    public ImmutableArray<LimitHit> TakeHits(int max)
    {
        lock (_lock)
        {
            var hits = ImmutableArray.CreateBuilder<LimitHit>();
            while (hits.Count < max && _hitQueue.TryTake(out var table, out var source))
            {
                hits.Add(
                    new LimitHit(
                        table.Frontend, table.Settings, NetworkOf(source, table.Settings.Key), FormatSource(source, table.Settings.Key)));
            }

            return hits.ToImmutable();
        }
    }

    /// <summary>
    /// Returns this node's changed limit counts, to be sent to its peers. This method and the other count replication methods must not be
    /// called concurrently.
    /// </summary>
    public IEnumerable<LimitCountBatch> TakeChangedCounts() => GetTables().SelectMany(table => table.Counters.TakeChanges(GetNowMs));

    /// <summary>The counts of all nodes, read lazily.</summary>
    public IEnumerable<LimitCountBatch> ReadCounts() => GetTables().SelectMany(table => table.Counters.ReadAll(GetNowMs));

    /// <summary>Merges counts from a peer. Returns false if this node has no such limit.</summary>
    public bool TryMergeCounts(LimitCountBatch batch)
    {
        ImmutableArray<LimitTable> tables;
        lock (_lock)
            tables = _limits.GetValueOrDefault(batch.Frontend, []);

        var counters = tables.FirstOrDefault(table => table.Settings.Name == batch.Limit && table.Counters.Rule == batch.Rule)?.Counters;
        counters?.Merge(batch, GetNowMs());
        return counters is not null;
    }

    /// <summary>
    /// Frees expired counts. Returns the limits that have lost counts since the last call because their tables were full.
    /// </summary>
    public List<(string Frontend, LimitSettings Limit)> SweepCounts()
    {
        var full = new List<(string, LimitSettings)>();
        foreach (var table in GetTables())
        {
            table.Counters.RemoveExpired(GetNowMs());
            if (table.Counters.TakeOverflowCount() > 0)
                full.Add((table.Frontend, table.Settings));
        }

        return full;
    }

    /// <summary>All limits by frontend, with the number of connections and requests that each has refused.</summary>
    public ImmutableArray<LimitInfo> ReadLimits()
    {
        lock (_lock)
        {
            return
            [
                .. _limits.Values.SelectMany(tables => tables)
                    .Select(table => new LimitInfo(table.Frontend, table.Settings, table.Refused)),
            ];
        }
    }

    /// <summary>Removes the limits of frontends that are no longer configured.</summary>
    public void RetainFrontends(IEnumerable<string> frontends)
    {
        lock (_lock)
        {
            foreach (var gone in _limits.Keys.Except(frontends).ToArray())
                _limits.Remove(gone);
        }
    }

    /// <summary>
    /// Rebuilds a frontend's limits from its settings. A limit keeps its counts if its metric, key and period are unchanged.
    /// </summary>
    internal ImmutableArray<LimitTable> UpdateLimits(string frontend, ImmutableArray<LimitSettings> limits)
    {
        lock (_lock)
        {
            var former = _limits.GetValueOrDefault(frontend, []);
            var tables = limits.Select(limit =>
                new LimitTable(frontend, limit, _hitQueue, former.FirstOrDefault(table => table.Settings.Name == limit.Name)));
            return _limits[frontend] = [.. tables];
        }
    }

    // The clock of the event loops.
    private static long GetNowMs() => Environment.TickCount64;

    private LimitTable[] GetTables()
    {
        lock (_lock)
            return [.. _limits.Values.SelectMany(tables => tables)];
    }

    private sealed record AddressLists(AddressRanges Allowed, AddressRanges Banned);

    private static IPNetwork? NetworkOf(in LimitSource source, LimitKey key) =>
        key.On == StickKey.Source ? Networks.FromUInt128(source.Number, key.Length4, key.Length6) : null;

    // The header or cookie value that identifies the client may be a secret, so show only enough of it for its owner to recognize it.
    private static string FormatSource(in LimitSource source, LimitKey key)
    {
        if (key.On == StickKey.Source)
            return Networks.Format(Networks.FromUInt128(source.Number, key.Length4, key.Length6));
        var start = source.Start;
        var characters = Enumerable.Range(1, PrefixBytes)
            .Select(index => (char)(byte)(start >> (8 * (PrefixBytes - index))))
            .TakeWhile(character => character != '\0');
        return $"{key.Name} {string.Concat(characters.Select(character => character is > ' ' and <= '~' ? character : '?'))}…";
    }
}

/// <summary>A client (source) that exceeded a limit.</summary>
/// <param name="Network">Null if the source is identified by a header or cookie.</param>
/// <param name="Source">For display: an address, a network, or the start of a header or cookie value.</param>
public sealed record LimitHit(string Frontend, LimitSettings Limit, IPNetwork? Network, string Source);

/// <summary>An active limit.</summary>
/// <param name="Refused">Connections and requests that exceeded it since startup.</param>
public sealed record LimitInfo(string Frontend, LimitSettings Limit, long Refused);
