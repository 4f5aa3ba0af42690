using System.Collections.Immutable;

namespace HaActors.Net.Common;

/// <summary>
/// A lookup table that distributes hashes among servers by weight. Nearly every hash keeps its server when a server is added or removed
/// (Eisenbud et al., "Maglev", NSDI 2016, section 3.4). The table depends only on names and weights, not on server order, addresses or the
/// node. Immutable and shared by all event loops.
/// </summary>
internal sealed class MaglevTable
{
    /// <summary>
    /// The number of entries, a prime. The paper recommends 100 entries per server to keep shares within 1% of the weights. This size
    /// achieves that for 650 servers and is still fair with more.
    /// </summary>
    public const int Size = 65537;

    private const ulong OffsetSeed = 0x6f66667365740001;
    private const ulong SkipSeed = 0x736b697000000001;

    private readonly ushort[] _entries;

    /// <param name="servers">At most 65535 unique names, with weights of 1-256.</param>
    /// <param name="size">The number of entries, a prime.</param>
    public MaglevTable(ImmutableArray<(string Name, int Weight)> servers, int size = Size)
    {
        _entries = new ushort[size];
        TotalWeight = servers.Sum(server => server.Weight);
        if (!servers.IsEmpty)
            Fill(servers);
    }

    public int TotalWeight { get; }

    /// <summary>The server's index in the list that the table was built from.</summary>
    public int this[ulong hash] => _entries[hash % (ulong)_entries.Length];

    private void Fill(ImmutableArray<(string Name, int Weight)> servers)
    {
        int[] order = [.. Enumerable.Range(0, servers.Length).OrderBy(i => servers[i].Name, StringComparer.Ordinal)];
        var heaviest = servers.Max(server => server.Weight);
        var size = _entries.Length;
        var taken = new bool[size];
        var position = new uint[servers.Length];
        var skip = new uint[servers.Length];
        var credit = new int[servers.Length];
        foreach (var i in order)
        {
            position[i] = (uint)(StableHash.Compute(servers[i].Name, OffsetSeed) % (ulong)size);
            skip[i] = (uint)(StableHash.Compute(servers[i].Name, SkipSeed) % (ulong)(size - 1)) + 1;
        }

        for (var filled = 0; ;)
        {
            foreach (var i in order)
            {
                // The heaviest server takes an entry in every round; a server with half its weight takes one in every second round.
                credit[i] += servers[i].Weight;
                if (credit[i] < heaviest)
                    continue;
                credit[i] -= heaviest;
                while (taken[position[i]])
                    position[i] = (position[i] + skip[i]) % (uint)size;
                taken[position[i]] = true;
                _entries[position[i]] = (ushort)i;
                if (++filled == size)
                    return;
            }
        }
    }
}
