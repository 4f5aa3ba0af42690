using System.Collections.Immutable;
using System.Numerics;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>
/// Assigns the slots of a spread VIP to nodes by rendezvous hashing. It uses only integer arithmetic, so every node computes the same table
/// on any processor. When a node joins or leaves, only its own slots move.
/// </summary>
internal static class SlotTable
{
    // The precision of the logarithm, finer than the effect of one slot.
    private const int FractionBits = 24;

    /// <summary>Returns the holder of each slot; empty if there is no node.</summary>
    /// <param name="weights">By node name; 0 counts as 1.</param>
    public static ImmutableArray<string> Assign(IReadOnlyDictionary<string, int> weights) => [.. Rank(weights).Select(slot => slot.First)];

    /// <summary>
    /// Returns, for each slot, the node that would get the slot if its holder were gone. The entry is empty if there is no other node.
    /// </summary>
    /// <param name="weights">By node name.</param>
    public static ImmutableArray<string> Successors(IReadOnlyDictionary<string, int> weights) =>
        [.. Rank(weights).Select(slot => slot.Second)];

    /// <summary>Returns a hash that identifies the table.</summary>
    public static long ComputeHash(ImmutableArray<string> table) => (long)table.Aggregate(0UL, (stamp, node) => Mix(stamp + SeedOf(node)));

    /// <summary>The first two nodes for each slot.</summary>
    private static (string First, string Second)[] Rank(IReadOnlyDictionary<string, int> weights)
    {
        var nodes = weights.OrderBy(node => node.Key, StringComparer.Ordinal)
            .Select(node => (node.Key, Weight: (ulong)Math.Max(1, node.Value), Seed: SeedOf(node.Key)))
            .ToArray();
        var ranks = new (string First, string Second)[SlotRouting.Count];
        for (var slot = 0; slot < ranks.Length; slot++)
        {
            var (first, second) = (new SlotDraw("", 1, 0), new SlotDraw("", 1, 0));
            foreach (var node in nodes)
            {
                var bid = new SlotDraw(node.Key, NegativeLog2(Mix(node.Seed + (ulong)slot)), node.Weight);
                if (bid.Beats(first))
                    (first, second) = (bid, first);
                else if (bid.Beats(second))
                    second = bid;
            }

            ranks[slot] = (first.Node, second.Node);
        }

        return ranks;
    }

    /// <summary>Returns -log2 of the value read as a fraction between 0 and 1, in fixed point from 1 to 2^30.</summary>
    private static ulong NegativeLog2(ulong value)
    {
        value |= 1;
        var zeros = BitOperations.LeadingZeroCount(value);
        var (fraction, rest) = (0UL, (value << zeros) >> 32);
        for (var bit = 0; bit < FractionBits; bit++)
        {
            rest = (rest * rest) >> 31;
            fraction <<= 1;
            if (rest >> 32 == 0)
                continue;
            fraction |= 1;
            rest >>= 1;
        }

        return ((ulong)(zeros + 1) << FractionBits) - fraction;
    }

    /// <summary>FNV-1a, 64 bits.</summary>
    private static ulong SeedOf(string name) =>
        name.Aggregate(0xcbf29ce484222325UL, (hash, character) => (hash ^ character) * 0x100000001b3UL);

    /// <summary>The SplitMix64 finalizer, which makes adjacent inputs yield unrelated outputs.</summary>
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9UL;
        value = (value ^ (value >> 27)) * 0x94d049bb133111ebUL;
        return value ^ (value >> 31);
    }

    /// <summary>A node's draw from an exponential distribution whose rate is its weight. The lowest draw wins the slot.</summary>
    private readonly record struct SlotDraw(string Node, ulong Wait, ulong Weight)
    {
        public bool Beats(in SlotDraw other) => Wait * other.Weight < other.Wait * Weight;
    }
}
