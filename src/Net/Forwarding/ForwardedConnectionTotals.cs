using System.Globalization;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Steering.Flows;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The total connections per frontend and server, from the counters of the nftables table. The totals survive table replacements. Used by
/// one thread.
/// </summary>
internal sealed class ForwardedConnectionTotals
{
    private readonly Dictionary<(string Group, string Name), long> _accumulated = [];
    private Dictionary<(string Group, string Name), long> _current = [];

    /// <summary>The total of a frontend.</summary>
    public long GetFrontendTotal(string frontend) => Sum(("", frontend));

    /// <summary>Returns the total number of connections that were forwarded to a server.</summary>
    public long GetServerTotal(string backend, string server) => Sum((backend, server));

    /// <summary>Reads the counters of the tables that the scripts created.</summary>
    public void Read(Nft nft, ForwardScript script, IEnumerable<DirectScript> direct)
    {
        if (nft.ReadCounters("inet", ForwardScript.Table) is not { } counters)
            return;
        _current = Parse(counters, script);
        foreach (var table in direct)
        {
            var packets = nft.ReadCounters(table.Family, DirectFlows.Table) ?? [];
            foreach (var target in table.Serving)
            {
                foreach (var key in new[] { ("", target.Frontend), (target.Backend, target.Server) })
                    _current[key] = _current.GetValueOrDefault(key) + packets.GetValueOrDefault(target.Counter);
            }
        }
    }

    /// <summary>Adds the current counter values to the totals, because the counters of the new table start at zero.</summary>
    public void OnTableReplaced()
    {
        foreach (var (key, count) in _current)
            _accumulated[key] = _accumulated.GetValueOrDefault(key) + count;
        _current = [];
    }

    /// <summary>Forgets the totals of all other servers.</summary>
    public void RetainServers(HashSet<(string Backend, string Server)> servers)
    {
        foreach (var former in _accumulated.Keys.Where(key => key.Group.Length > 0 && !servers.Contains(key)))
            _accumulated.Remove(former);
    }

    /// <summary>Assigns the counters f0, f1 … to frontends and s0, s1 … to servers.</summary>
    internal static Dictionary<(string Group, string Name), long> Parse(Dictionary<string, long> counters, ForwardScript script)
    {
        var counts = new Dictionary<(string, string), long>();
        foreach (var (name, packets) in counters)
        {
            if (int.TryParse(name.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                counts[name[0] == 'f' ? ("", script.Frontends[number]) : script.Servers[number]] = packets;
        }

        return counts;
    }

    private long Sum((string, string) key) => _accumulated.GetValueOrDefault(key) + _current.GetValueOrDefault(key);
}
