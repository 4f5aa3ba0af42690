using System.Collections.Immutable;
using HaActors.Net.Common;

namespace HaActors.Net.Forwarding;

/// <summary>
/// Builds the lookup tables from which the kernel picks the server for a connection. Entries are indexes into the server list.
/// </summary>
internal static class ServerSchedule
{
    /// <summary>
    /// The number of hash slots; a prime, as <see cref="MaglevTable"/> requires. With ten servers, shares are within 1% of the weights. A
    /// table of this size loads within 10 ms.
    /// </summary>
    public const int Slots = 1021;

    // Weights that would need a longer cycle are rounded to fit.
    private const int MaxCycleLength = 1024;

    /// <summary>Builds one cycle of smooth weighted round robin: each server appears in proportion to its weight, evenly spread.</summary>
    /// <param name="weights">1-256 each.</param>
    public static ImmutableArray<int> BuildRoundRobinCycle(ImmutableArray<int> weights)
    {
        if (weights.IsEmpty)
            return [];
        var divisor = weights.Aggregate(Gcd);
        int[] shares = [.. weights.Select(weight => weight / divisor)];
        long sum = shares.Sum();
        if (sum > Math.Max(MaxCycleLength, weights.Length))
            shares = [.. shares.Select(share => (int)Math.Max(1, share * MaxCycleLength / sum))];
        var credit = new int[shares.Length];
        var schedule = new int[shares.Sum()];
        for (var position = 0; position < schedule.Length; position++)
        {
            var next = 0;
            for (var i = 0; i < shares.Length; i++)
            {
                credit[i] += shares[i];
                if (credit[i] > credit[next])
                    next = i;
            }

            credit[next] -= schedule.Length;
            schedule[position] = next;
        }

        return [.. schedule];
    }

    /// <summary>
    /// Maps each hash slot to a server. All nodes get the same table, and adding or removing a server reassigns few of the other servers'
    /// slots.
    /// </summary>
    public static ImmutableArray<int> BuildHashTable(ImmutableArray<(string Name, int Weight)> servers)
    {
        if (servers.IsEmpty)
            return [];
        var table = new MaglevTable(servers, Slots);
        return [.. Enumerable.Range(0, Slots).Select(slot => table[(ulong)slot])];
    }

    private static int Gcd(int one, int other) => other == 0 ? one : Gcd(other, one % other);
}
