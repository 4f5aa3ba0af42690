using System.Numerics;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Matching;

/// <summary>A guard, as far as it depends on the path.</summary>
internal interface IPathGuard
{
    /// <summary>False if it certainly names no page or index file.</summary>
    bool MayNameFiles { get; }

    /// <param name="path">Normalized.</param>
    bool Covers(ReadOnlySpan<byte> path);
}

/// <summary>
/// The other names under which a site's servers may keep the page of a path: with or without <c>.html</c>, or as the index of a folder. The
/// node cannot look them up, so only a guard that singles a name out applies. One for <c>*.html</c> would otherwise close every path. Used
/// by one thread. Its buffers grow to the longest path, and are then reused.
/// </summary>
internal sealed class PageNames
{
    // Enough to turn a name into one that no list has.
    private const int FillerLength = 8;

    private const int MaxAddedLength = 32;

    private readonly List<Range> _paths = [];
    private byte[] _name = [];

    /// <summary>True if the value of a test or the key of an entry may name such a file.</summary>
    public static bool MayBeIn(string text) =>
        text.Contains("htm", StringComparison.OrdinalIgnoreCase) || text.Contains("index", StringComparison.OrdinalIgnoreCase);

    public void Clear() => _paths.Clear();

    /// <param name="path">The position of a normalized path in the text that <see cref="IsAnyNamedBy"/> gets.</param>
    public void Add(Range path) => _paths.Add(path);

    public bool IsAnyNamedBy<TGuard>(scoped in TGuard guard, ReadOnlySpan<byte> text)
        where TGuard : IPathGuard, allows ref struct
    {
        foreach (var range in _paths)
        {
            var path = text[range].TrimEnd((byte)'/');
            path = path[..^PathReadings.MeasureCoding(path)];
            if (path.EndsWith(".html"u8) ? Names(guard, path[..^".html".Length], ending: default) : NamesFile(guard, path))
                return true;
            if (path.EndsWith("/index"u8) && Names(guard, path[..^"/index".Length], "/"u8))
                return true;
        }

        return false;
    }

    // The index.php at the top serves all routes, and lists against scanners close it in sites that have no PHP.
    private bool NamesFile<TGuard>(scoped in TGuard guard, ReadOnlySpan<byte> path)
        where TGuard : IPathGuard, allows ref struct
    {
        if (!guard.MayNameFiles)
            return false;
        if (NamesIndex(guard, path, "/index.html"u8, "/indexxxxxxxx.html"u8))
            return true;
        return !path.IsEmpty && (Names(guard, path, ".html"u8) || NamesIndex(guard, path, "/index.php"u8, "/indexxxxxxxx.php"u8));
    }

    private bool NamesIndex<TGuard>(scoped in TGuard guard, ReadOnlySpan<byte> folder, ReadOnlySpan<byte> index, ReadOnlySpan<byte> other)
        where TGuard : IPathGuard, allows ref struct =>
        Names(guard, folder, index) && !guard.Covers(Write(folder, fillerLength: 0, other));

    /// <summary>True if the guard covers a name, but not a similar one with the same ending.</summary>
    private bool Names<TGuard>(scoped in TGuard guard, ReadOnlySpan<byte> stem, ReadOnlySpan<byte> ending)
        where TGuard : IPathGuard, allows ref struct =>
        guard.Covers(Write(stem, fillerLength: 0, ending)) && !guard.Covers(Write(stem, FillerLength, ending));

    private ReadOnlySpan<byte> Write(ReadOnlySpan<byte> stem, int fillerLength, ReadOnlySpan<byte> ending)
    {
        if (_name.Length < stem.Length + MaxAddedLength)
            _name = new byte[BitOperations.RoundUpToPowerOf2((uint)(stem.Length + MaxAddedLength))];
        var name = new HeadWriter(_name);
        name.Add(stem.IsEmpty && fillerLength > 0 ? "/a"u8 : stem);
        // Repeating a character keeps the name within an expression such as [0-9]+.
        for (var i = 0; i < fillerLength; i++)
            name.Add(_name[name.Length - 1]);
        name.Add(ending);
        return _name.AsSpan(0, name.Length);
    }
}
