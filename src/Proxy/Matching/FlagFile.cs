namespace HaActors.Proxy.Matching;

/// <summary>Whether a file of <c>file-exists</c> exists, as the node has last reported. One thread changes it; all loops read it.</summary>
internal sealed class FlagFile
{
    private static readonly SlotTable<FlagFile> Slots = new();

    private volatile bool _exists;

    public bool Exists => _exists;

    public static FlagFile Of(string path) => Slots.Get(path);

    /// <summary>All other files count as missing.</summary>
    public static void SetExisting(IReadOnlyList<string> paths)
    {
        foreach (var path in paths)
            Slots.Hold(path)._exists = true;
        Slots.Retain(paths).ForEach(flag => flag._exists = false);
    }
}
