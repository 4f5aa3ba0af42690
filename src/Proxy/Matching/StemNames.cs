using System.Numerics;
using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>Properties of a stem, by which a caller leaves it out.</summary>
[Flags]
internal enum StemKinds : byte
{
    None = 0,

    /// <summary>Its extension is that of a style, script, image or font.</summary>
    Asset = 1,

    /// <summary>It comes from the name of a script that more segments follow.</summary>
    Script = 2,
}

/// <summary>
/// The paths of a request without their extension. Rails and Django REST framework serve <c>/users</c> for <c>/users.json</c>. Only a guard
/// that singles a stem out applies: one for all names without a dot would otherwise close every file, and one for <c>*.env</c> the file
/// <c>app.env.js</c>. Used by one thread. Its buffer grows to the longest path, and is then reused.
/// </summary>
internal sealed class StemNames
{
    private static readonly string[] Assets =
        ["css", "js", "mjs", "map", "png", "jpg", "jpeg", "gif", "svg", "webp", "avif", "ico", "bmp", "woff", "woff2", "ttf", "otf", "eot"];

    private readonly List<(Range Range, StemKinds Kinds)> _stems = [];
    private byte[] _probe = [];

    /// <summary>Returns the length of a path without the extension of its last segment, or 0 if it has none.</summary>
    public static int Measure(ReadOnlySpan<byte> path)
    {
        path = path.TrimEnd((byte)'/');
        var dot = path.LastIndexOf((byte)'.');
        return dot > path.LastIndexOf((byte)'/') + 1 && dot < path.Length - 1 ? dot : 0;
    }

    public void Clear() => _stems.Clear();

    /// <summary>Adds the stem of a normalized path, if it has one.</summary>
    /// <param name="start">The position of the path in the text that <see cref="IsAnyNamedBy"/> gets.</param>
    public void AddStemOf(ReadOnlySpan<byte> path, int start, StemKinds kinds = StemKinds.None)
    {
        if (Measure(path) is > 0 and var length)
            Add(start..(start + length), IsAsset(path[(length + 1)..]) ? kinds | StemKinds.Asset : kinds);
    }

    public void Add(Range stem, StemKinds kinds) => _stems.Add((stem, kinds));

    public bool IsAnyNamedBy<TGuard>(scoped in TGuard guard, ReadOnlySpan<byte> text, StemKinds except)
        where TGuard : IPathGuard, allows ref struct
    {
        foreach (var (range, kinds) in _stems)
        {
            if ((kinds & except) == 0 && guard.Covers(text[range]) && !guard.Covers(WriteSimilar(text[range])))
                return true;
        }

        return false;
    }

    private static bool IsAsset(ReadOnlySpan<byte> extension)
    {
        foreach (var asset in Assets)
        {
            if (Ascii.EqualsIgnoreCase(extension, asset))
                return true;
        }

        return false;
    }

    // A tilde is in no class of digits or letters, so an expression such as [0-9]+ singles its names out, but [^.]+ does not.
    private ReadOnlySpan<byte> WriteSimilar(ReadOnlySpan<byte> stem)
    {
        if (_probe.Length <= stem.Length)
            _probe = new byte[BitOperations.RoundUpToPowerOf2((uint)stem.Length + 1)];
        var end = Measure(stem) is > 0 and var length ? length : stem.Length;
        stem[..end].CopyTo(_probe);
        _probe[end] = (byte)'~';
        stem[end..].CopyTo(_probe.AsSpan(end + 1));
        return _probe.AsSpan(0, stem.Length + 1);
    }
}
