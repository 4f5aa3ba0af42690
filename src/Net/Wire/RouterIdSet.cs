namespace HaActors.Net.Wire;

/// <summary>A set of the virtual routers on one link, as 256 bits for the IDs of each IP version. Does not allocate.</summary>
public readonly record struct RouterIdSet
{
    internal const int Words = 16;

    private const int WordSize = 32;
    private const int WordsPerPart = 4;

    private UInt128 LowV4 { get; init; }

    private UInt128 HighV4 { get; init; }

    private UInt128 LowV6 { get; init; }

    private UInt128 HighV6 { get; init; }

    public bool Contains(byte id, bool isV6) => (GetWord(WordOf(id, isV6)) & BitOf(id)) != 0;

    public RouterIdSet Add(byte id, bool isV6) => AddWord(WordOf(id, isV6), BitOf(id));

    // The generated method would create a generic comparer on the redundancy thread.
    public bool Equals(RouterIdSet other) =>
        LowV4 == other.LowV4 && HighV4 == other.HighV4 && LowV6 == other.LowV6 && HighV6 == other.HighV6;

    public override int GetHashCode() => HashCode.Combine(LowV4, HighV4, LowV6, HighV6);

    internal uint GetWord(int index)
    {
        ReadOnlySpan<UInt128> parts = [LowV4, HighV4, LowV6, HighV6];
        return unchecked((uint)(parts[index / WordsPerPart] >> (index % WordsPerPart * WordSize)));
    }

    /// <summary>Ignores an index that is out of range.</summary>
    internal RouterIdSet AddWord(int index, uint word)
    {
        var bits = (UInt128)word << (index % WordsPerPart * WordSize);
        return (index / WordsPerPart) switch
        {
            0 => this with { LowV4 = LowV4 | bits },
            1 => this with { HighV4 = HighV4 | bits },
            2 => this with { LowV6 = LowV6 | bits },
            3 => this with { HighV6 = HighV6 | bits },
            _ => this,
        };
    }

    private static int WordOf(byte id, bool isV6) => (id / WordSize) + (isV6 ? Words / 2 : 0);

    private static uint BitOf(byte id) => 1u << (id % WordSize);
}
