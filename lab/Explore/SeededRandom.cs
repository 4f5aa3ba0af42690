namespace HaActors.Lab.Explore;

/// <summary>
/// The SplitMix64 random generator. It is used because <see cref="Random"/> does not guarantee the same sequence for a seed in every
/// version of .NET.
/// </summary>
internal sealed class SeededRandom(int seed)
{
    private ulong _state = (ulong)seed;

    /// <summary>A number from <paramref name="min"/> to <paramref name="max"/>, both included.</summary>
    public int Next(int min, int max)
    {
        var bits = _state += 0x9E3779B97F4A7C15;
        bits = (bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9;
        bits = (bits ^ (bits >> 27)) * 0x94D049BB133111EB;
        return min + (int)((bits ^ (bits >> 31)) % (ulong)(max - min + 1));
    }

    /// <summary>Returns a random number of seconds in the given range, rounded to 0.1 s.</summary>
    public double NextSeconds(double min, double max) => Next((int)(min * 10), (int)(max * 10)) / 10.0;

    public T Pick<T>(IReadOnlyList<T> items) => items[Next(0, items.Count - 1)];

    /// <summary>Picks the given number of distinct items, in their original order.</summary>
    public List<T> Pick<T>(IReadOnlyList<T> items, int count)
    {
        List<T> picked = [.. items];
        while (picked.Count > count)
            picked.RemoveAt(Next(0, picked.Count - 1));
        return picked;
    }
}
