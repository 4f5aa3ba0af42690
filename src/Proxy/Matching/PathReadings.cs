using System.Numerics;
using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Matching;

/// <summary>How a reading relates to its path. A guard applies if any reading matches.</summary>
internal enum ReadingKind : byte
{
    /// <summary>A server may see this path instead, so an exception must match it too.</summary>
    Spelling,

    /// <summary>The script that gets the rest of the path. An exception must match it too, unless it names the script.</summary>
    Script,

    /// <summary>Another name of the same content. An exception for the requested name holds.</summary>
    Alias,

    /// <summary>Like <see cref="Alias"/>, for the route after <c>/index.php</c>, which names no folder.</summary>
    Route,
}

/// <summary>
/// The other paths for which a server may take a request, as far as its text shows them. Used by one thread. Its buffers grow to the
/// longest path, and are then reused.
/// </summary>
internal sealed class PathReadings
{
    // The path as sent and its stem, and for each of four spellings: itself, its loose form, and the routes of both.
    private const int MaxCopies = 18;

    private readonly List<Reading> _readings = [];
    private readonly PageNames _pages = new();
    private readonly StemNames _stems = new();
    private byte[] _text = [];
    private int _sentLength, _length;

    public int Count => _readings.Count;

    /// <summary>A normalized path, which is valid until the next <see cref="Load"/>.</summary>
    public ReadOnlySpan<byte> this[int index] => _text.AsSpan(_readings[index].Start, _readings[index].Length);

    /// <summary>The loaded path, with its escapes in upper case.</summary>
    public ReadOnlySpan<byte> Sent => _text.AsSpan(0, _sentLength);

    private Span<byte> Free => _text.AsSpan(_length);

    public ReadingKind KindOf(int index) => _readings[index].Kind;

    /// <summary>True if the reading comes from a <see cref="LoosePath"/>, and so has lost its capitals.</summary>
    public bool IsLoose(int index) => _readings[index].IsLoose;

    /// <summary>True if a guard singles out one of the <see cref="PageNames"/> of any spelling.</summary>
    public bool HasPageOf<TGuard>(scoped in TGuard guard)
        where TGuard : IPathGuard, allows ref struct => _pages.IsAnyNamedBy(guard, _text);

    /// <summary>True if a guard singles out one of the <see cref="StemNames"/> of any spelling.</summary>
    public bool HasStemOf<TGuard>(scoped in TGuard guard, StemKinds except)
        where TGuard : IPathGuard, allows ref struct => _stems.IsAnyNamedBy(guard, _text, except);

    /// <summary>Returns the length of the ending that a compressed copy has in addition to its original, or 0.</summary>
    public static int MeasureCoding(ReadOnlySpan<byte> path)
    {
        if (path.EndsWith(".gz"u8) || path.EndsWith(".br"u8))
            return 3;
        return path.EndsWith(".zst"u8) ? 4 : 0;
    }

    /// <param name="sent">The path as the server receives it.</param>
    public void Load(ReadOnlySpan<byte> sent)
    {
        if (sent.SequenceEqual(Sent))
            return;
        if (_text.Length < MaxCopies * (sent.Length + 2))
            _text = new byte[BitOperations.RoundUpToPowerOf2((uint)(MaxCopies * (sent.Length + 2)))];
        _readings.Clear();
        _pages.Clear();
        _stems.Clear();
        UriNormalizer.WithEscapeCase(sent, _text, isUpper: true);
        _sentLength = _length = sent.Length;
        if (sent is not [(byte)'/', ..])
            return;
        AddSpelling(sent, isOwn: true);
        AddStemAsSent(sent);
        if (sent.Contains((byte)';'))
            AddSpelling(WriteWithoutParameters(sent));
        if (sent is not [_, (byte)'/' or (byte)'\\', ..])
            return;
        // URL parsers take the first segment for a host. Node.js ends it at a backslash too, and PHP does not.
        var host = sent.TrimStart("/\\"u8);
        AddAfterHost(host, host.IndexOfAny("/\\"u8));
        if (host.Contains((byte)'\\'))
            AddAfterHost(host, host.IndexOf((byte)'/'));
    }

    private static int FindIgnoringCase(ReadOnlySpan<byte> path, ReadOnlySpan<byte> name)
    {
        for (var at = 0; at + name.Length <= path.Length; at++)
        {
            if (path[at] == name[0] && Ascii.EqualsIgnoreCase(path.Slice(at, name.Length), name))
                return at;
        }

        return -1;
    }

    // A servlet container drops parameters before it decodes the path, so ;a%2Fb is one parameter.
    private ReadOnlySpan<byte> WriteWithoutParameters(ReadOnlySpan<byte> sent)
    {
        var length = 0;
        var isParameter = false;
        foreach (var character in sent)
        {
            isParameter = character == ';' || (isParameter && character != '/');
            if (!isParameter)
                Free[length++] = character;
        }

        return Free[..length];
    }

    // Rails finds the extension before it decodes the path, so an escaped slash or dot is a part of it.
    private void AddStemAsSent(ReadOnlySpan<byte> sent)
    {
        if (StemNames.Measure(sent) is not (> 0 and var stem) || !sent[stem..].ContainsAny("%\\"u8))
            return;
        var length = LoosePath.Write(Free[..UriNormalizer.NormalizePath(sent[..stem], Free, out _)], Free).Length;
        if (length > 0)
            _stems.Add(_length..(_length + length), StemKinds.None);
        _length += length;
    }

    private void AddAfterHost(ReadOnlySpan<byte> host, int end) => AddSpelling(end < 0 ? "/"u8 : host[end..]);

    /// <param name="isOwn">True for the request's own path, which is not among its readings.</param>
    private void AddSpelling(ReadOnlySpan<byte> written, bool isOwn = false)
    {
        var start = _length;
        var path = Free[..UriNormalizer.NormalizePath(written, Free, out _)];
        _length += path.Length;
        AddNames(new Reading(start, path.Length, ReadingKind.Spelling, IsLoose: false), isOwn);

        var length = LoosePath.Write(path, Free).Length;
        if (length == 0 || path[^1] == '/')
            Free[length++] = (byte)'/';
        if (Free[..length].SequenceEqual(path))
            return;
        _length += length;
        AddNames(new Reading(start + path.Length, length, ReadingKind.Spelling, IsLoose: true), isOwn: false);
    }

    private void AddNames(Reading whole, bool isOwn)
    {
        var path = _text.AsSpan(whole.Start, whole.Length);
        if (!isOwn)
            _readings.Add(whole);
        _pages.Add(whole.Start..(whole.Start + whole.Length));
        var alias = whole with { Kind = ReadingKind.Alias };
        AddWithoutSlash(alias);
        if (!path.Contains((byte)'.'))
            return;
        var original = path[..^MeasureCoding(path)];
        _stems.AddStemOf(path, whole.Start);
        if (original.Length < path.Length)
        {
            _readings.Add(alias with { Length = original.Length });
            _stems.AddStemOf(original, whole.Start);
        }

        if (original.EndsWith("/index.html"u8))
            AddWithAndWithoutSlash(alias with { Length = original.Length - "index.html".Length });
        if (ScriptPaths.MeasureScript(path) is > 0 and var script)
        {
            _readings.Add(whole with { Length = script, Kind = ReadingKind.Script });
            _stems.AddStemOf(path[..script], whole.Start, StemKinds.Script);
        }

        if (FindIgnoringCase(path, "/index.php"u8) is not (>= 0 and var folder))
            return;
        // Symfony and Laravel remove the script's name even if no slash follows it.
        var route = path[(folder + "/index.php".Length)..].TrimStart((byte)'/');
        path[..(folder + 1)].CopyTo(Free);
        route.CopyTo(Free[(folder + 1)..]);
        var reading = new Reading(_length, folder + 1 + route.Length, ReadingKind.Route, whole.IsLoose);
        _stems.AddStemOf(Free[..reading.Length], reading.Start);
        _length += reading.Length;
        AddWithAndWithoutSlash(reading);
    }

    private void AddWithAndWithoutSlash(Reading reading)
    {
        _readings.Add(reading);
        AddWithoutSlash(reading);
    }

    // Most routers ignore a final slash.
    private void AddWithoutSlash(Reading reading)
    {
        if (_text.AsSpan(reading.Start, reading.Length) is [_, .., (byte)'/'])
            _readings.Add(reading with { Length = reading.Length - 1 });
    }

    private readonly record struct Reading(int Start, int Length, ReadingKind Kind, bool IsLoose);
}
