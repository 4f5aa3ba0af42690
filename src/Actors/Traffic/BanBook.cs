using System.Net;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// What was said last of every network, by any node, and its effect on the data plane. One per process: it outlives reloads. Used by one actor at a time.
/// </summary>
public sealed class BanBook
{
    private readonly Dictionary<IPNetwork, Ban> _bans = [];

    /// <summary>Max networks. Lowering it removes none.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    public bool IsFull => _bans.Count >= Capacity;

    /// <summary>In force or lifted, in no particular order.</summary>
    public IReadOnlyCollection<Ban> All => _bans.Values;

    public Ban? Of(IPNetwork network) => _bans.GetValueOrDefault(network);

    /// <summary>What a node has to say next of a network, so that it is later than what was said before.</summary>
    public Ban Next(IPNetwork network, DateTimeOffset now, TimeSpan time, string node, string cause)
    {
        var set = Math.Max(now.ToUnixTimeMilliseconds(), (Of(network)?.SetUnixMs ?? 0) + 1);
        return new Ban(Networks.TextOf(network), set, set + (long)time.TotalMilliseconds, false, node, cause.Length > Ban.LongestCause ? cause[..Ban.LongestCause] : cause);
    }

    /// <summary>Takes in what is later than what is known, and remembers it until nothing that was said before is in force anywhere.</summary>
    /// <returns>False: nothing of it is new, it is over, or there are too many.</returns>
    public bool Take(Ban ban, BanTable table, DateTimeOffset now)
    {
        var network = ban.Parsed!.Value;
        var known = Of(network);
        if (ban.KeptUnixMs <= now.ToUnixTimeMilliseconds() || (known is null && IsFull))
            return false;

        if (known is not null && !IsLater(ban, known))
        {
            if (ban.KeptUnixMs <= known.KeptUnixMs)
                return false;
            _bans[network] = known with { KeptUnixMs = ban.KeptUnixMs };
            return true;
        }

        _bans[network] = ban with { KeptUnixMs = Math.Max(ban.KeptUnixMs, known?.KeptUnixMs ?? 0) };
        table.Set(network, ban.IsLifted ? 0 : ban.EndUnixMs);
        return true;
    }

    /// <summary>Forgets what is over.</summary>
    public void Forget(BanTable table, DateTimeOffset now)
    {
        foreach (var (network, _) in _bans.Where(entry => entry.Value.KeptUnixMs <= now.ToUnixTimeMilliseconds()).ToList())
        {
            _bans.Remove(network);
            table.Set(network, 0);
        }
    }

    // Every node has to decide alike.
    private static bool IsLater(Ban ban, Ban known) => ban.SetUnixMs != known.SetUnixMs
        ? ban.SetUnixMs > known.SetUnixMs
        : string.CompareOrdinal(ban.Node, known.Node) > 0;
}
