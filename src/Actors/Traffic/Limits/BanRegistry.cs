using System.Net;
using HaActors.Actors.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Actors.Traffic.Limits;

/// <summary>
/// Holds the latest ban entry for every network from any node, and applies it to the data plane. One per process, so it survives reloads.
/// Used by one actor at a time.
/// </summary>
public sealed class BanRegistry
{
    private readonly Dictionary<IPNetwork, Ban> _bans = [];

    /// <summary>The maximum number of networks. Lowering it removes none.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    public bool IsFull => _bans.Count >= Capacity;

    /// <summary>All active and lifted bans, unordered.</summary>
    public IReadOnlyCollection<Ban> All => _bans.Values;

    /// <summary>A copy of <see cref="All"/>. Unlike the other members, any thread may call it.</summary>
    public Ban[] Copy()
    {
        lock (_bans)
            return [.. _bans.Values];
    }

    public Ban? Find(IPNetwork network) => _bans.GetValueOrDefault(network);

    /// <summary>Creates a ban entry whose timestamp is later than that of the network's current entry.</summary>
    public Ban CreateEntry(IPNetwork network, DateTimeOffset now, TimeSpan time, string node, string cause)
    {
        var set = Math.Max(now.ToUnixTimeMilliseconds(), (Find(network)?.SetUnixMs ?? 0) + 1);
        return new Ban(
            Networks.Format(network),
            set,
            set + (long)time.TotalMilliseconds,
            false,
            node,
            cause.Length > Ban.MaxCauseLength ? cause[..Ban.MaxCauseLength] : cause);
    }

    /// <summary>
    /// Merges an entry if it is newer than the stored entry for its network. The entry is retained until all entries that it replaces have
    /// expired on every node.
    /// </summary>
    /// <returns>False if the entry adds nothing, has expired, or does not fit.</returns>
    public bool TryMerge(Ban ban, BanTable table, DateTimeOffset now)
    {
        var network = ban.Parsed!.Value;
        var known = Find(network);
        if (ban.KeptUnixMs <= now.ToUnixTimeMilliseconds() || (known is null && IsFull))
            return false;

        if (known is not null && !IsLater(ban, known))
        {
            if (ban.KeptUnixMs <= known.KeptUnixMs)
                return false;
            _bans[network] = known with { KeptUnixMs = ban.KeptUnixMs };
            return true;
        }

        lock (_bans)
            _bans[network] = ban with { KeptUnixMs = Math.Max(ban.KeptUnixMs, known?.KeptUnixMs ?? 0) };
        table.Set(network, ban.IsLifted ? BanTable.Lifted : ban.EndUnixMs);
        return true;
    }

    /// <summary>Removes the expired entries.</summary>
    public void RemoveExpired(BanTable table, DateTimeOffset now)
    {
        foreach (var (network, _) in _bans.Where(entry => entry.Value.KeptUnixMs <= now.ToUnixTimeMilliseconds()).ToList())
        {
            lock (_bans)
                _bans.Remove(network);
            table.Set(network, 0);
        }
    }

    // Equal timestamps are ordered by node name, so that every node chooses the same entry.
    private static bool IsLater(Ban ban, Ban known) => ban.SetUnixMs != known.SetUnixMs
        ? ban.SetUnixMs > known.SetUnixMs
        : string.CompareOrdinal(ban.Node, known.Node) > 0;
}
