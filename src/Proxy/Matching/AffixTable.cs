namespace HaActors.Proxy.Matching;

/// <summary>
/// Finds the keys with which a text starts or ends, by binary search. A key is identified by its position in the list; of equal keys, only
/// the first is found. Immutable, and a search allocates nothing.
/// </summary>
internal sealed class AffixTable
{
    public const int None = -1;

    private readonly byte[][] _keys;
    private readonly int[] _sorted;
    private readonly int[] _shorter;
    private readonly bool _ignoreCase;
    private readonly bool _isSuffix;

    /// <param name="ignoreCase">Applies to ASCII letters only.</param>
    public AffixTable(byte[][] keys, bool ignoreCase, bool isSuffix = false)
    {
        _keys = keys;
        _ignoreCase = ignoreCase;
        _isSuffix = isSuffix;
        _shorter = new int[keys.Length];
        var sorted = new List<int>(keys.Length);
        var order = Comparer<int>.Create((one, other) => Compare(keys[one], keys[other], CountCommon(keys[one], keys[other], 0)));
        foreach (var key in Enumerable.Range(0, keys.Length).Order(order))
        {
            var shorter = sorted is [.., var last] ? Shorten(last, CountCommon(keys[last], keys[key], 0)) : None;
            _shorter[key] = shorter;
            if (shorter == None || LengthOf(shorter) < LengthOf(key))
                sorted.Add(key);
        }

        _sorted = [.. sorted];
    }

    public static byte ToLowerAscii(byte character) => (uint)(character - 'A') <= 'Z' - 'A' ? (byte)(character | 0x20) : character;

    public int LengthOf(int key) => _keys[key].Length;

    /// <summary>Returns the next shorter key that matches wherever this one does, or <see cref="None"/>.</summary>
    public int FindShorter(int key) => _shorter[key];

    /// <summary>Returns the longest matching key, or <see cref="None"/>.</summary>
    public int FindLongest(ReadOnlySpan<byte> text)
    {
        int low = -1, high = _sorted.Length, commonWithLow = 0, commonWithHigh = 0;
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            var key = _keys[_sorted[middle]];
            var common = CountCommon(key, text, Math.Min(commonWithLow, commonWithHigh));
            if (Compare(key, text, common) <= 0)
                (low, commonWithLow) = (middle, common);
            else
                (high, commonWithHigh) = (middle, common);
        }

        // Every matching key also matches the last key that does not sort after the text.
        return low < 0 ? None : Shorten(_sorted[low], commonWithLow);
    }

    private int Shorten(int key, int maxLength)
    {
        while (key != None && LengthOf(key) > maxLength)
            key = _shorter[key];
        return key;
    }

    /// <param name="count">The number of bytes that are known to be equal.</param>
    private int CountCommon(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int count)
    {
        var max = Math.Min(one.Length, other.Length);
        while (count < max && Read(one, count) == Read(other, count))
            count++;
        return count;
    }

    private int Compare(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int common) =>
        common == one.Length || common == other.Length ? one.Length - other.Length : Read(one, common) - Read(other, common);

    private byte Read(ReadOnlySpan<byte> text, int index)
    {
        var character = text[_isSuffix ? text.Length - 1 - index : index];
        return _ignoreCase ? ToLowerAscii(character) : character;
    }
}
