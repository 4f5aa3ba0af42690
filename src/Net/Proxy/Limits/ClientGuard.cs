using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Http.Rules;

namespace HaActors.Net.Proxy;

/// <summary>
/// What all loops know of clients that do too much: the limits of all frontends and the bans. For those who log, ban and tell operators; safe from every
/// thread.
/// </summary>
public sealed class ClientGuard
{
    private const int BytesOfStart = 8;

    private readonly Lock _lock = new();
    private volatile Lists _lists = new(new AddressRanges([]), new AddressRanges([]));
    private readonly LimitNews _news = new();
    private readonly SortedDictionary<string, ImmutableArray<LimitTable>> _limits = new(StringComparer.Ordinal);

    /// <summary>Who is banned for a time.</summary>
    public BanTable Bans { get; } = new();

    /// <summary>Where frontends listen.</summary>
    public ImmutableHashSet<int> Ports { get; internal set; } = [];

    /// <summary>Where frontends take connections that Linux passes on.</summary>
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

    /// <summary>Puts lists in force.</summary>
    public void Use(ClientLists lists)
    {
        _lists = new Lists(new AddressRanges(lists.Allowed), new AddressRanges(lists.Banned));
        // Others may be allowed now than when the kernel heard of a ban.
        Bans.TellAgain();
    }

    /// <summary>Whether a client may not connect now.</summary>
    /// <param name="address">4 or 16 bytes.</param>
    internal bool IsBanned(ReadOnlySpan<byte> address) => (_lists.Banned.Contain(address) || Bans.Contains(address)) && !IsAllowed(address);

    /// <summary>Whether a client may do what it wants.</summary>
    internal bool IsAllowed(ReadOnlySpan<byte> address) => _lists.Allowed.Contain(address);

    /// <summary>Sources that came to be over a limit since the last call, each once for some time.</summary>
    /// <param name="most">The rest follows with the next call.</param>
    public ImmutableArray<LimitHit> TakeHits(int most)
    {
        lock (_lock)
        {
            var hits = ImmutableArray.CreateBuilder<LimitHit>();
            while (hits.Count < most && _news.TryTake(out var table, out var source))
                hits.Add(new LimitHit(table.Frontend, table.Settings, NetworkOf(source, table.Settings.Key), TextOf(source, table.Settings.Key)));
            return hits.ToImmutable();
        }
    }

    /// <summary>This node's counts that its peers need. This and the other methods for counts must not be called concurrently.</summary>
    public IEnumerable<LimitCountBatch> TakeChangedCounts() => Tables().SelectMany(table => table.Counters.TakeChanges(Clock));

    /// <summary>The counts of all nodes, read lazily.</summary>
    public IEnumerable<LimitCountBatch> ReadCounts() => Tables().SelectMany(table => table.Counters.ReadAll(Clock));

    /// <summary>Merges counts from a peer. Returns false if this node has no such limit.</summary>
    public bool TryMergeCounts(LimitCountBatch batch)
    {
        ImmutableArray<LimitTable> tables;
        lock (_lock)
            tables = _limits.GetValueOrDefault(batch.Frontend, []);

        var counters = tables.FirstOrDefault(table => table.Settings.Name == batch.Limit && table.Counters.Rule == batch.Rule)?.Counters;
        counters?.Merge(batch, Clock());
        return counters is not null;
    }

    /// <summary>Frees expired counts, and returns the limits that lost counts since the last call because they were full.</summary>
    public List<(string Frontend, LimitSettings Limit)> SweepCounts()
    {
        var full = new List<(string, LimitSettings)>();
        foreach (var table in Tables())
        {
            table.Counters.Sweep(Clock());
            if (table.Counters.TakeDropped() > 0)
                full.Add((table.Frontend, table.Settings));
        }

        return full;
    }

    /// <summary>All limits and how often they refused, by frontend.</summary>
    public ImmutableArray<LimitInfo> Read()
    {
        lock (_lock)
            return [.. _limits.Values.SelectMany(tables => tables).Select(table => new LimitInfo(table.Frontend, table.Settings, table.Refused))];
    }

    /// <summary>Forgets the limits of frontends that the configuration does not have any more.</summary>
    public void Keep(IEnumerable<string> frontends)
    {
        lock (_lock)
        {
            foreach (var gone in _limits.Keys.Except(frontends).ToArray())
                _limits.Remove(gone);
        }
    }

    /// <summary>The limits of a frontend as its settings want them; one that goes on counting the same keeps what it has.</summary>
    internal ImmutableArray<LimitTable> Renew(string frontend, ImmutableArray<LimitSettings> limits)
    {
        lock (_lock)
        {
            var former = _limits.GetValueOrDefault(frontend, []);
            var tables = limits.Select(limit =>
                new LimitTable(frontend, limit, _news, former.FirstOrDefault(table => table.Settings.Name == limit.Name)));
            return _limits[frontend] = [.. tables];
        }
    }

    // The clock of the event loops.
    private static long Clock() => Environment.TickCount64;

    private LimitTable[] Tables()
    {
        lock (_lock)
            return [.. _limits.Values.SelectMany(tables => tables)];
    }

    private sealed record Lists(AddressRanges Allowed, AddressRanges Banned);

    private static IPNetwork? NetworkOf(in LimitSource source, LimitKey key) =>
        key.On == StickKey.Source ? Networks.Of(source.Number, key.Length4, key.Length6) : null;

    // The value may be a secret: its beginning tells its owner which it is.
    private static string TextOf(in LimitSource source, LimitKey key)
    {
        if (key.On == StickKey.Source)
            return Networks.TextOf(Networks.Of(source.Number, key.Length4, key.Length6));
        var start = source.Start;
        var letters = Enumerable.Range(1, BytesOfStart).Select(place => (char)(byte)(start >> (8 * (BytesOfStart - place)))).TakeWhile(letter => letter != '\0');
        return $"{key.Name} {string.Concat(letters.Select(letter => letter is > ' ' and <= '~' ? letter : '?'))}…";
    }
}

/// <summary>A source that came to be over a limit.</summary>
/// <param name="Network">Null: it is known by a header or cookie.</param>
/// <param name="Source">For people: an address, a network, or the beginning of a value.</param>
public sealed record LimitHit(string Frontend, LimitSettings Limit, IPNetwork? Network, string Source);

/// <summary>A limit in force.</summary>
/// <param name="Refused">Connections and requests that were over it, since start.</param>
public sealed record LimitInfo(string Frontend, LimitSettings Limit, long Refused);
